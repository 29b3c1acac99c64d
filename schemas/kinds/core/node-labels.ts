/**
 * Determines which labels a node may set on itself. Other labels in Kubernetes' domains are forbidden, so that a node
 * cannot attract workloads that are not meant for it. Pure.
 */

const KUBELET_LABELS: readonly string[] = [
  'kubernetes.io/hostname',
  'kubernetes.io/os',
  'kubernetes.io/arch',
  'node.kubernetes.io/instance-type',
  'topology.kubernetes.io/zone',
  'topology.kubernetes.io/region',
  'beta.kubernetes.io/os',
  'beta.kubernetes.io/arch',
  'beta.kubernetes.io/instance-type',
  'failure-domain.beta.kubernetes.io/zone',
  'failure-domain.beta.kubernetes.io/region',
];

/** The annotation that lists the keys of an agent's `--node-labels`, separated by commas. */
export const FLAG_LABELS_ANNOTATION = 'troupe.dev/flag-labels';

/** The annotation that lists what an agent was not allowed to set, as `key=value` separated by commas. */
export const REFUSED_LABELS_ANNOTATION = 'node.troupe.dev/refused-labels';

const ROLE_PREFIX = 'node-role.kubernetes.io/';
export const CONTROL_PLANE_LABEL = 'node-role.kubernetes.io/control-plane';
const EDGE_LABEL = 'troupe.dev/edge';
/** These decide which Services, routes and TLS keys a node receives. */
const TROUPE_LABELS: readonly string[] = ['troupe.dev/site', EDGE_LABEL];
const RESTRICTED = 'node-restriction.kubernetes.io';

type Labels = Readonly<Record<string, string>> | undefined;

/** Whether the label's prefix is one of these domains or a subdomain of one. */
function hasDomain(key: string, ...domains: readonly string[]): boolean {
  const end = key.indexOf('/');
  const prefix = end < 0 ? '' : key.slice(0, end);
  return domains.some((domain) => prefix === domain || prefix.endsWith(`.${domain}`));
}

function isForbidden(key: string): boolean {
  if (hasDomain(key, RESTRICTED) || TROUPE_LABELS.includes(key)) return true;
  const isKnown = KUBELET_LABELS.includes(key) || hasDomain(key, 'kubelet.kubernetes.io', 'node.kubernetes.io');
  return hasDomain(key, 'kubernetes.io', 'k8s.io') && !isKnown;
}

/** The same labels, except that Troupe's agent may choose a role other than the control plane's. */
export const isProtectedFromAgents = (key: string): boolean =>
  key.startsWith(ROLE_PREFIX) ? [CONTROL_PLANE_LABEL, `${ROLE_PREFIX}master`].includes(key) : isForbidden(key);

/** Whether a fleet's `--node-labels` may have the label. The holder of a join token chooses these too. */
export const isMachineSetting = (key: string): boolean =>
  key.startsWith(ROLE_PREFIX) ? key !== CONTROL_PLANE_LABEL : key === EDGE_LABEL || !isForbidden(key);

/** Returns the changed labels that a node is not allowed to modify, sorted. */
export function forbiddenNodeLabels(next: Labels = {}, previous: Labels = {}): string[] {
  const keys = new Set([...Object.keys(next), ...Object.keys(previous)]);
  return [...keys].filter((key) => next[key] !== previous[key] && isForbidden(key)).sort();
}

/** On a node in a container: the host name of the machine that runs `troupe up`, and so builds into the node's engine. */
export const ENGINE_CLIENT_ANNOTATION = 'node.troupe.dev/engine-client';
