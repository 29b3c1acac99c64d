/**
 * Determines which labels and annotations a node may write on its own Node. Kubernetes' domains are closed to its labels,
 * and Troupe's domains to both, except for the keys in node-owned-keys.ts. Pure.
 */
import { NODE_OWNED_ANNOTATIONS, NODE_OWNED_LABELS } from './node-owned-keys.js';

/** The annotation that lists the keys of an agent's `--node-labels`, separated by commas. */
export const FLAG_LABELS_ANNOTATION = 'troupe.dev/flag-labels';

/** The annotation that lists what an agent was not allowed to set, as `key=value` separated by commas. */
export const REFUSED_LABELS_ANNOTATION = 'node.troupe.dev/refused-labels';

const ROLE_PREFIX = 'node-role.kubernetes.io/';
export const CONTROL_PLANE_LABEL = 'node-role.kubernetes.io/control-plane';
const EDGE_LABEL = 'troupe.dev/edge';
/** Commands and rehearsals count the nodes with these roles as the control plane. */
const PROTECTED_ROLES: readonly string[] = [CONTROL_PLANE_LABEL, `${ROLE_PREFIX}master`, `${ROLE_PREFIX}etcd`];
const TROUPE_DOMAINS: readonly string[] = ['troupe.dev', 'troupe.kubernetes.io'];

type Entries = Readonly<Record<string, string>> | undefined;

/** Whether the key's prefix is one of these domains or a subdomain of one. */
function hasDomain(key: string, ...domains: readonly string[]): boolean {
  const end = key.indexOf('/');
  const prefix = end < 0 ? '' : key.slice(0, end);
  return domains.some((domain) => prefix === domain || prefix.endsWith(`.${domain}`));
}

function isForbidden(key: string): boolean {
  if (Object.hasOwn(NODE_OWNED_LABELS, key)) return false;
  if (hasDomain(key, 'kubelet.kubernetes.io', 'node.kubernetes.io')) return false;
  return hasDomain(key, 'kubernetes.io', 'k8s.io', ...TROUPE_DOMAINS);
}

/** Annotations in other domains stay open, as in Kubernetes, because network plug-ins and installers write them. */
export const isProtectedAnnotation = (key: string): boolean =>
  hasDomain(key, ...TROUPE_DOMAINS) && !Object.hasOwn(NODE_OWNED_ANNOTATIONS, key);

/** The same labels, except that Troupe's agent may choose a role other than the control plane's. */
export const isProtectedFromAgents = (key: string): boolean =>
  key.startsWith(ROLE_PREFIX) ? PROTECTED_ROLES.includes(key) : isForbidden(key);

/** Whether a fleet's `--node-labels` may have the label. The holder of a join token chooses these too. */
export const isMachineSetting = (key: string): boolean =>
  key.startsWith(ROLE_PREFIX) ? key !== CONTROL_PLANE_LABEL : key === EDGE_LABEL || !isForbidden(key);

function changedKeys(next: Entries = {}, previous: Entries = {}): string[] {
  const keys = new Set([...Object.keys(next), ...Object.keys(previous)]);
  return [...keys].filter((key) => next[key] !== previous[key]).sort();
}

/** Returns the added, changed and removed labels that a node is not allowed to modify, sorted. */
export const forbiddenNodeLabels = (next: Entries, previous?: Entries): string[] =>
  changedKeys(next, previous).filter(isForbidden);

/** The same for annotations. */
export const forbiddenNodeAnnotations = (next: Entries, previous?: Entries): string[] =>
  changedKeys(next, previous).filter(isProtectedAnnotation);

/**
 * On a node in a container: the host name of the machine that runs `troupe up`, and so builds into the node's engine. It
 * attracts that machine's stacks, so only `troupe up` may be its source.
 */
export const ENGINE_CLIENT_ANNOTATION = 'node.troupe.dev/engine-client';
