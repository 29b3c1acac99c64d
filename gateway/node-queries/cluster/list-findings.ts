/** GET /troupe/v1/findings. Checks of files, processes and connections are left to `troupe doctor`. */
import { X509Certificate } from 'node:crypto';
import { certificatesIn } from '../../../schemas/custom/ca-bundle.js';
import { type AccessFacts, judgeAccess, UNPRIVILEGED_USER } from '../../../schemas/findings/access.js';
import {
  getCertificateStatus,
  type ObservedCertificate,
  RENEWED_BY,
} from '../../../schemas/findings/certificate-status.js';
import { bad, type Finding, ok } from '../../../schemas/findings/finding.js';
import type { FindingList } from '../../../schemas/findings/finding-list.js';
import type { Binding, Namespace, Role } from '../../../schemas/findings/permissions.js';
import { auditIsOff, encryptionIsOff } from '../../../schemas/findings/settings.js';
import { formatTime } from '../../../schemas/meta/time.js';
import { ANONYMOUS, type User } from '../../access/user.js';
import type { ApiResponse } from '../../api-request.js';
import { UnknownPathError } from '../../http-errors.js';
import type { GatewayDependencies, SecuritySettings } from '../../resource-call.js';
import { jsonResponse } from '../../respond.js';
import { authorizeWhole } from '../pod-scope.js';
import type { QueryCall } from '../query-call.js';

const RBAC = 'rbac.authorization.k8s.io';

const start = (...flags: string[]): string => `restart the cluster with ${flags.join(' ')}`;

export async function listFindings(call: QueryCall): Promise<ApiResponse> {
  await authorizeWhole(call, { namespace: undefined });
  const { deps } = call;
  if (!deps.readSecuritySettings) throw new UnknownPathError();
  const [access, settings] = await Promise.all([readAccessFacts(deps), deps.readSecuritySettings()]);
  const findings = [
    ...judgeAccess(access, start),
    judgeEncryption(settings),
    settings.isAudited ? ok('audit', 'requests are logged according to the audit policy') : auditIsOff(start),
  ];
  const nowMs = deps.clock.now();
  const certificates = observeCertificates(settings).map((observed) => getCertificateStatus(observed, nowMs));
  return jsonResponse(200, { time: formatTime(nowMs), findings, certificates } satisfies FindingList);
}

/** The cause of a refusal names Secrets, so only the problem has it. */
function judgeEncryption({ isEncrypted, isKeyFileRefused }: SecuritySettings): Finding {
  if (isKeyFileRefused)
    return bad(
      'encryption',
      'the file of --encryption-config was refused, and the next start may fail with it',
      'correct the file before the cluster stops; `troupe problems` shows the cause',
    );
  return isEncrypted ? ok('encryption', 'Secrets are encrypted at rest') : encryptionIsOff();
}

async function readAccessFacts({ caches, authorizer, anonymous }: GatewayDependencies): Promise<AccessFacts> {
  const list = async <T>(type: string): Promise<T[]> => {
    const cache = await caches.forList(type);
    await cache.fresh();
    return cache.list().map(({ object }) => object as T);
  };
  const readsSecrets = async (user: User, verb: string, namespace?: string): Promise<boolean> => {
    const secrets = { group: '', version: 'v1', resource: 'secrets', subresource: undefined, name: undefined };
    return (await authorizer.authorize({ ...secrets, user, verb, namespace })).allowed;
  };
  const admitsAnonymous = anonymous?.isEnabled === true && (anonymous.paths?.includes('/api/v1/secrets') ?? true);
  return {
    roles: await list<Role>(`clusterroles.${RBAC}`),
    clusterBindings: await list<Binding>(`clusterrolebindings.${RBAC}`),
    bindings: await list<Binding>(`rolebindings.${RBAC}`),
    namespaces: await list<Namespace>('namespaces'),
    anonymousReadsSecrets: admitsAnonymous && (await readsSecrets(ANONYMOUS, 'list')),
    everyUserReadsSecrets: await readsSecrets(UNPRIVILEGED_USER, 'get', 'kube-system'),
  };
}

function observeCertificates({ certificatePem, caPem }: SecuritySettings): ObservedCertificate[] {
  const observe = (what: string, renewedBy: string, pem: string): ObservedCertificate => {
    const seen = new X509Certificate(pem);
    return { what, where: /^CN=(.*)$/m.exec(seen.subject)?.[1] ?? seen.subject, renewedBy, seen };
  };
  return [
    observe('API server', RENEWED_BY.server, certificatePem),
    ...certificatesIn(caPem).map((pem) => observe('Cluster CA', RENEWED_BY.ca, pem)),
  ];
}
