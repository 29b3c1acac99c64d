/** Merges local and aggregated group versions, in order of preference. */
import { type GroupVersion, isOwnGroup } from '../../runtime/kinds/kind-catalog.js';
import type { RemoteApi } from '../../runtime/aggregation/remote-api.js';
import { apiVersionOf } from '../../schemas/meta/group-version.js';
import { byPreference } from '../../schemas/meta/version-order.js';

/** An aggregated version has no `kinds`. */
export interface ServedVersion extends GroupVersion {
  readonly remote?: RemoteApi;
}

/** Kubernetes' priorities for custom resources. Built-in groups come first, in their own order, and Troupe's last. */
const CUSTOM = { group: 1_000, version: 100 };
const BUILT_IN = Number.MAX_SAFE_INTEGER;

/**
 * Whether an aggregated API replaces a local version. Versions with stored built-in kinds are never replaced. Others,
 * such as metrics.k8s.io, are replaced while the aggregated API is available.
 */
export function isTakenOver({ kinds }: GroupVersion, { isAvailable }: RemoteApi): boolean {
  return isAvailable && !kinds.some(({ stored, custom }) => stored && !custom);
}

const isCustom = ({ kinds }: GroupVersion): boolean => kinds.some(({ custom }) => custom !== undefined);

function priorityOf(entry: ServedVersion, of: keyof typeof CUSTOM): number {
  const { remote } = entry;
  if (remote) return of === 'group' ? remote.groupPriority : remote.versionPriority;
  if (of === 'group' && isCustom(entry) && isOwnGroup(entry.group)) return 0;
  return isCustom(entry) ? CUSTOM[of] : BUILT_IN;
}

const byVersion = (a: ServedVersion, b: ServedVersion): number => {
  const difference = priorityOf(b, 'version') - priorityOf(a, 'version');
  return difference || (a.remote || b.remote ? byPreference(a.version, b.version) : 0);
};

interface Group {
  readonly name: string;
  readonly priority: number;
}

const byGroup = (a: Group, b: Group): number => {
  if (a.priority !== b.priority) return b.priority - a.priority;
  return a.priority === BUILT_IN ? 0 : a.name < b.name ? -1 : 1;
};

const versionOf = (remote: RemoteApi): ServedVersion => {
  return { group: remote.group, version: remote.version, kinds: [], remote };
};

/** `own` must be in discovery order. */
export function servedVersions(own: readonly GroupVersion[], remote: readonly RemoteApi[]): readonly ServedVersion[] {
  const others = new Map(remote.map((api) => [api.apiVersion, api]));
  const kept = own.filter((entry) => {
    const other = others.get(apiVersionOf(entry));
    if (!other || isTakenOver(entry, other)) return !other;
    others.delete(other.apiVersion);
    return true;
  });
  const all: readonly ServedVersion[] = [...kept, ...[...others.values()].map(versionOf)];
  const groups = [...Map.groupBy(all, ({ group }) => group)].map(([name, versions]) => {
    const priority = Math.max(...versions.map((entry) => priorityOf(entry, 'group')));
    return { name, priority, versions: versions.toSorted(byVersion) };
  });
  return groups.toSorted(byGroup).flatMap(({ versions }) => versions);
}
