/** Adapts the API of `troupe up` to a new address of its machine. */
import { isIP } from 'node:net';
import type { ClusterCertificates } from '../../gateway/access/certificates.js';
import type { GatewayServer } from '../../gateway/gateway-server.js';
import { hasAddress } from '../../node-agent/network/machine-routes.js';
import { isWildcardHost } from '../../schemas/addresses/listen-address.js';
import { tlsOf } from '../auth/served-certificates.js';
import { addressForPods } from '../process/machine-address.js';
import type { Progress } from '../process/progress.js';
import type { ApiServiceReconciler } from './api-service-reconciler.js';

interface FollowingApi {
  readonly server: Pick<GatewayServer, 'renewCertificates'>;
  readonly apiService: ApiServiceReconciler;
  /** Where it listens. */
  readonly host: string;
}

/** The certificate gets the new address, which the kubelet port serves too. */
export async function followMachineAddress(
  { server, apiService, host }: FollowingApi,
  ensureCertificates: () => Promise<ClusterCertificates>,
  progress: Pick<Progress, 'print'>,
): Promise<void> {
  if (isIP(host) && !isWildcardHost(host) && !host.startsWith('127.') && !hasAddress(host))
    progress.print(
      `The API listens on ${host}, which this machine no longer has: restart with another --api, such as 0.0.0.0:6443.`,
    );
  server.renewCertificates(tlsOf(await ensureCertificates()));
  await apiService.publishMachineAddress(addressForPods());
}
