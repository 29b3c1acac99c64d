/** Merges the Node that an agent registers into the stored one. Pure. */
import {
  ENGINE_CLIENT_ANNOTATION,
  FLAG_LABELS_ANNOTATION,
  isProtectedAnnotation,
  isProtectedFromAgents,
  REFUSED_LABELS_ANNOTATION,
} from '../../schemas/kinds/core/node-labels.js';
import { ROUTES_CONDITION } from '../../networking/proxy/failing-routes.js';
import { POD_ENCRYPTION_CONDITION } from '../../schemas/addresses/pod-encryption.js';
import { internalAddressOf } from '../../schemas/kinds/core/node-address.js';
import { DUPLICATE_MACHINE } from '../../schemas/messages/node-identity.js';
import { SECRETS_CONDITION } from '../../schemas/problems/secrets-condition.js';
import { PEERS_CONDITION } from '../../schemas/sites/neighbor-condition.js';
import { isExtendedResource } from '../../schemas/kinds/resource-names.js';
import type { Condition, Node } from '../../schemas/meta/object.js';
import { formatTime, parseTime } from '../../schemas/meta/time.js';
import { NEIGHBORS_CONDITION, SITE_ADDRESS_CONDITION } from '../../schemas/sites/neighbors.js';
import { STATE_PREFIX } from '../../schemas/meta/state-annotations.js';

/** The address that the Node had before its present one, by which a machine that was displaced by its copy is known. */
export const PREVIOUS_ADDRESS_ANNOTATION = `${STATE_PREFIX}previous-address`;

/** These are removed when the agent no longer reports them. */
const OPTIONAL_CONDITIONS = [
  NEIGHBORS_CONDITION,
  PEERS_CONDITION,
  SITE_ADDRESS_CONDITION,
  POD_ENCRYPTION_CONDITION,
  SECRETS_CONDITION,
  ROUTES_CONDITION,
];

type Resources = NonNullable<Node['status']>['capacity'];

/**
 * Returns the Node without the annotations and conditions that only the control plane writes. `isOwnAgent` is true in a
 * single-process cluster, whose agent `troupe up` has started itself.
 */
export function withOwnReports(sent: Node, isOwnAgent: boolean): Node {
  const isAllowed = (key: string): boolean =>
    !isProtectedAnnotation(key) || (isOwnAgent && key === ENGINE_CLIENT_ANNOTATION);
  const { annotations = {}, ...rest } = sent.metadata;
  const allowed = Object.entries(annotations).filter(([key]) => isAllowed(key));
  const metadata = { ...rest, ...(allowed.length > 0 && { annotations: Object.fromEntries(allowed) }) };
  return { ...sent, metadata, status: withOwnConditions(sent.status) };
}

/** Otherwise a machine could hide that another one has its identity. */
export function withOwnConditions(status: Node['status']): Node['status'] {
  if (!status?.conditions) return status;
  return { ...status, conditions: status.conditions.filter(({ type }) => type !== DUPLICATE_MACHINE) };
}

/**
 * `registered` has only what its agent may write. Its labels and annotations overwrite those with the same key.
 * Everything else that users set is kept, including taints and `unschedulable`. Labels that only an earlier
 * `--node-labels` had are removed, since the previous agent may have registered them again after an administrator
 * changed the flag. Protected labels stay, because the agent writes that list. Returns undefined if nothing changes.
 */
export function mergeNode(existing: Node, registered: Node): Node | undefined {
  const {
    [FLAG_LABELS_ANNOTATION]: formerKeys = '',
    [REFUSED_LABELS_ANNOTATION]: _refused,
    ...otherAnnotations
  } = existing.metadata.annotations ?? {};
  const former = new Set(formerKeys.split(',').filter((key) => !isProtectedFromAgents(key)));
  const otherLabels = Object.entries(existing.metadata.labels ?? {}).filter(([key]) => !former.has(key));
  const labels = { ...Object.fromEntries(otherLabels), ...registered.metadata.labels };
  const previous = internalAddressOf(existing);
  const hasMoved = previous !== undefined && previous !== internalAddressOf(registered);
  const annotations = {
    ...otherAnnotations,
    ...registered.metadata.annotations,
    ...(hasMoved && { [PREVIOUS_ADDRESS_ANNOTATION]: previous }),
  };
  if (areEqual(labels, existing.metadata.labels ?? {}) && areEqual(annotations, existing.metadata.annotations ?? {}))
    return undefined;
  const { annotations: _, ...rest } = existing.metadata;
  const metadata = { ...rest, labels, ...(Object.keys(annotations).length > 0 ? { annotations } : {}) };
  return { ...existing, metadata };
}

/** An agent does not know that its node was marked as Unknown, so it reports a transition from before that. */
function withTransitionTime(condition: Condition, before: Condition | undefined, nowMs: number): Condition {
  if (!before?.lastTransitionTime) return condition;
  if (before.status === condition.status) return { ...condition, lastTransitionTime: before.lastTransitionTime };
  return before.status === 'Unknown' ? { ...condition, lastTransitionTime: formatTime(nowMs) } : condition;
}

/** The agent's conditions replace those of the same type. The transition time is kept if the status is unchanged. */
export function mergeNodeStatus(existing: Node, reported: Node['status'], nowMs: number): Node['status'] {
  // Drop the stored list, because an empty `volumesInUse` arrives as an absent field.
  const { volumesInUse: _, ...status } = existing.status ?? {};
  const current = (status.conditions ?? []) as Condition[];
  const own = ((reported?.conditions ?? []) as Condition[]).map((condition) => {
    const before = current.find(({ type }) => type === condition.type);
    return withTransitionTime(condition, before, nowMs);
  });
  const types = new Set([...own.map(({ type }) => type), ...OPTIONAL_CONDITIONS]);
  const conditions = [...own, ...current.filter(({ type }) => !types.has(type))];
  return { ...status, ...reported, conditions, ...resourcesOf(existing.status, reported) } as Node['status'];
}

/**
 * Returns the reported status with the stored lastHeartbeatTime of each condition that is unchanged and was reported
 * after `sinceMs`. A node that registers again then causes no write.
 */
export function withRecentHeartbeatTimes(existing: Node, reported: Node['status'], sinceMs: number): Node['status'] {
  if (!reported?.conditions) return reported;
  const conditions = reported.conditions.map((condition) => {
    const { status, reason, lastHeartbeatTime } =
      existing.status?.conditions?.find(({ type }) => type === condition.type) ?? {};
    const isSame = status === condition.status && reason === condition.reason;
    return isSame && lastHeartbeatTime && parseTime(lastHeartbeatTime) > sinceMs
      ? { ...condition, lastHeartbeatTime }
      : condition;
  });
  return { ...reported, conditions };
}

/** Returns the status as an agent would report it at `nowMs` if nothing has changed. */
export function withHeartbeatTime(status: NonNullable<Node['status']>, nowMs: number): Node['status'] {
  const lastHeartbeatTime = formatTime(nowMs);
  const { conditions } = status;
  return conditions
    ? { ...status, conditions: conditions.map((condition) => ({ ...condition, lastHeartbeatTime })) }
    : status;
}

/**
 * Returns the agent's resources plus the extended resources that clients added to the capacity, all of which are
 * allocatable. Those are dropped if a different machine takes over the node's name.
 */
function resourcesOf(existing: Node['status'], { capacity, allocatable, nodeInfo }: NonNullable<Node['status']> = {}) {
  if (!capacity || existing?.nodeInfo?.machineID !== nodeInfo?.machineID) return undefined;
  const others = Object.entries(existing?.capacity ?? {}).filter(([name]) => capacity[name] === undefined);
  const added = Object.fromEntries(others.filter(([name]) => isExtendedResource(name)));
  return { capacity: { ...capacity, ...added }, allocatable: { ...(allocatable ?? capacity), ...added } };
}

/**
 * Whether the agent's status must be committed again: another component has set a condition to Unknown, or an extended
 * resource differs between capacity and allocatable.
 */
export function needsStatusRefresh({ status }: Node): boolean {
  const { conditions, capacity = {}, allocatable = {} } = status ?? {};
  if (((conditions ?? []) as Condition[]).some((condition) => condition.status === 'Unknown')) return true;
  return differ(capacity, allocatable) || differ(allocatable, capacity);
}

const differ = (some: NonNullable<Resources>, others: NonNullable<Resources>): boolean =>
  Object.keys(some).some((name) => some[name] !== others[name] && isExtendedResource(name));

function areEqual(a: Readonly<Record<string, string>>, b: Readonly<Record<string, string>>): boolean {
  const keys = Object.keys(a);
  return keys.length === Object.keys(b).length && keys.every((key) => a[key] === b[key]);
}
