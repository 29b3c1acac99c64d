/**
 * Signs CertificateSigningRequests with the cluster's CA, and checks by RBAC who may get a kubelet certificate. The
 * code for both is loaded on first use.
 */
import type { CertificateAuthority } from '../../actors/controllers/access/certificate-controller.js';
import type { CertificateAndKey } from '../../gateway/access/certificate.js';
import type { RbacAuthorizer } from '../../gateway/access/rbac/rbac-authorizer.js';
import type { LiveViews } from '../../runtime/views/live-views.js';
import { certificateSigningRequest } from '../../schemas/kinds/access/certificate-signing-request.js';
import { type WiringPorts } from '../wiring/wiring-ports.js';

export function createCsrSigner(
  { clock, random }: Pick<WiringPorts, 'clock' | 'random'>,
  views: LiveViews,
  ca: () => CertificateAndKey,
): CertificateAuthority {
  let roles: RbacAuthorizer | undefined;
  return {
    async sign(request, usages, expirationSeconds) {
      const { ClusterSigner } = await import('../../gateway/access/cluster-signer.js');
      return new ClusterSigner(ca(), clock, random).sign(request, usages, expirationSeconds);
    },
    async mayBeKubelet(user, subresource) {
      const { RbacAuthorizer } = await import('../../gateway/access/rbac/rbac-authorizer.js');
      roles ??= new RbacAuthorizer();
      await roles.follow(views);
      const { group, plural: resource } = certificateSigningRequest;
      const target = { version: '*', namespace: undefined, name: undefined };
      return roles.authorize({ user, verb: 'create', group, resource, subresource, ...target }).allowed;
    },
  };
}
