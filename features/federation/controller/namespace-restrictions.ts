/**
 * Keeps what makes pods from a member until that has Works for the namespace's restrictions. Its agent then applies those
 * first (`member-agent/namespace-restrictions.ts`).
 */
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { workloadClassOfKind } from '../../../schemas/federation/propagated-types.js';
import { POD_SECURITY_LABEL, RESTRICTING_KINDS } from '../../../schemas/federation/restrictions.js';
import type { HubViews } from './hub-views.js';
import { idOf } from './objects/object-id.js';
import type { Source, Sources } from './objects/sources.js';

/** The Works of the restrictions are usually written at the same moment. */
export const RESTRICTION_CHECK_MS = 500;

/** Returns the IDs of the objects that restrict the source's pods, including those that stay at the hub. */
export function restrictionsOf({ namespace, kind }: Source, views: HubViews): string[] {
  if (!namespace || !(kind.custom || workloadClassOfKind(kind))) return [];
  const objects = [...RESTRICTING_KINDS.values()].flatMap((type) =>
    Array.from(views.objects.get(type)?.by('namespace', namespace) ?? [], ({ key }) => idOf(type, key)),
  );
  const hasLevel = views.get('namespaces', namespace)?.metadata.labels?.[POD_SECURITY_LABEL] !== undefined;
  return hasLevel ? [idOf('namespaces', namespace), ...objects] : objects;
}

/** Returns those of the IDs that go to members. */
export async function selectSent(ids: readonly string[], sources: Sources, client: ResourceClient): Promise<string[]> {
  const sent: string[] = [];
  for (const id of ids) if ((await sources.read(id, client))?.isWithdrawn === false) sent.push(id);
  return sent;
}

export function findUnrestricted(members: Iterable<string>, ids: readonly string[], views: HubViews): Set<string> {
  const holders = ids.map(
    (id) => new Set(views.by('works', 'source', id).flatMap(({ member, isTombstone }) => (isTombstone ? [] : member))),
  );
  return new Set(ids.length > 0 ? [...members].filter((member) => holders.some((one) => !one.has(member))) : []);
}
