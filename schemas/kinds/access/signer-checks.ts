/**
 * The request checks of Kubernetes' built-in signers. Pure. See
 * https://kubernetes.io/docs/reference/access-authn-authz/certificate-signing-requests/#kubernetes-signers.
 */
import { NODE_USER_PREFIX, NODES_GROUP } from './node-user.js';
import type { AlternativeName, RequestedCertificate } from './requested-certificate.js';

export const CLIENT_SIGNER = 'kubernetes.io/kube-apiserver-client';
export const KUBELET_CLIENT_SIGNER = 'kubernetes.io/kube-apiserver-client-kubelet';
export const KUBELET_SERVING_SIGNER = 'kubernetes.io/kubelet-serving';
const LEGACY_SIGNER = 'kubernetes.io/legacy-unknown';

const MASTERS = 'system:masters';

type Check = (request: RequestedCertificate, usages: readonly string[]) => string | undefined;

/**
 * Rejects `system:masters`: such a client certificate would grant administrator access until it expires, regardless of
 * RBAC.
 */
export function findClientCsrError({ organizations }: Pick<RequestedCertificate, 'organizations'>): string | undefined {
  if (!organizations.includes(MASTERS)) return undefined;
  return `use of ${CLIENT_SIGNER} signer with ${MASTERS} group is not allowed`;
}

const clientUsages: Check = (_, usages) => {
  const other = usages.find((usage) => !['digital signature', 'key encipherment', 'client auth'].includes(usage));
  if (other !== undefined) return `invalid usage for client certificate: ${other}`;
  return usages.includes('client auth') ? undefined : 'missing required usage for client certificate: client auth';
};

const NOT_ALLOWED: readonly (readonly [AlternativeName['kind'], string])[] = [
  ['dns', 'DNS subjectAltNames are not allowed'],
  ['email', 'Email subjectAltNames are not allowed'],
  ['address', 'IP subjectAltNames are not allowed'],
  ['uri', 'URI subjectAltNames are not allowed'],
];

const findForbiddenName = ({ names }: RequestedCertificate, allowed: readonly AlternativeName['kind'][] = []) =>
  NOT_ALLOWED.find(([kind]) => !allowed.includes(kind) && names.some((name) => name.kind === kind))?.[1];

/** Key encipherment is optional, because it applies only to RSA keys. */
function kubeletUsages(usages: readonly string[], purpose: string): string | undefined {
  const wanted = ['digital signature', 'key encipherment', purpose];
  const present = new Set(usages);
  const hasRequired = wanted.every((usage) => present.has(usage) || usage === 'key encipherment');
  if (hasRequired && usages.every((usage) => wanted.includes(usage))) return undefined;
  return `usages did not match [${wanted.toSorted().join(' ')}]`;
}

const isInNodesGroup = ({ organizations }: RequestedCertificate) =>
  organizations.length === 1 && organizations[0] === NODES_GROUP;
const OTHER_GROUP = `subject organization is not ${NODES_GROUP}`;
const OTHER_NAME = `subject common name does not begin with ${NODE_USER_PREFIX}`;

export const findKubeletClientCsrError: Check = (request, usages) => {
  if (!isInNodesGroup(request)) return OTHER_GROUP;
  const problem = findForbiddenName(request);
  if (problem !== undefined) return problem;
  return request.commonName.startsWith(NODE_USER_PREFIX) ? kubeletUsages(usages, 'client auth') : OTHER_NAME;
};

const findKubeletServingCsrError: Check = (request, usages) => {
  if (!isInNodesGroup(request)) return OTHER_GROUP;
  if (!request.names.some(({ kind }) => kind === 'dns' || kind === 'address'))
    return 'DNS or IP subjectAltName is required';
  const problem = findForbiddenName(request, ['dns', 'address']) ?? kubeletUsages(usages, 'server auth');
  return problem ?? (request.commonName.startsWith(NODE_USER_PREFIX) ? undefined : OTHER_NAME);
};

const SIGNERS = new Map<string, Check>([
  [CLIENT_SIGNER, (request, usages) => findClientCsrError(request) ?? clientUsages(request, usages)],
  [KUBELET_CLIENT_SIGNER, findKubeletClientCsrError],
  [KUBELET_SERVING_SIGNER, findKubeletServingCsrError],
  [LEGACY_SIGNER, () => undefined],
]);

/** Returns undefined for a third-party signer, whose requests Troupe does not handle. */
export const checkOfSigner = (signerName: string): Check | undefined => SIGNERS.get(signerName);
