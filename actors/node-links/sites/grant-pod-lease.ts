/** The node link's side of the pod lease. */
import type { ActorContext } from '../../../runtime/actor/actor.js';
import { NotFoundError } from '../../../schemas/errors.js';
import type { Pod } from '../../../schemas/meta/object.js';
import {
  isRevoked,
  LEASE_SECONDS_ANNOTATION,
  LEASE_SUSPENDED_ANNOTATION,
  type PodLeaseReply,
  type PodLeaseRequest,
} from '../../../schemas/sites/pod-lease.js';
import { aboutObject } from '../agent-bounds.js';
import type { PodsByNode } from '../pods-by-node.js';
import type { NodeSites } from './node-sites.js';

type Link = Pick<ActorContext, 'client' | 'name'>;

/** Idempotent. Every read is consistent, so a link that has lost its shard cannot grant a lease wrongly. */
export async function grantPodLease(
  link: Link,
  { sites, pods }: { readonly sites: NodeSites; readonly pods: PodsByNode },
  request: PodLeaseRequest,
): Promise<PodLeaseReply> {
  const site = await sites.fresh(link.name);
  const seconds = site?.policy === 'Stop' ? site.afterSeconds : undefined;
  if (seconds !== undefined && seconds !== request.seconds) return { seconds };
  await recordPodLease(link, seconds);
  // Pods are revoked before the suspension is checked, so they must be read after it has been removed.
  const revoked = request.waiting ? await revokedAmong(request.waiting, link.name, pods) : [];
  return { ...(seconds === undefined ? {} : { seconds }), ...(revoked.length > 0 ? { revoked } : {}) };
}

/** Records on the Node which lease its agent enforces, if any, and ends a suspension. */
export async function recordPodLease({ client, name }: Link, seconds: number | undefined): Promise<void> {
  const node = (await client.read('nodes', name))?.object;
  if (!node) throw new NotFoundError(aboutObject('nodes', name));
  const { uid, annotations: current = {} } = node.metadata;
  const wanted = seconds?.toString();
  if (current[LEASE_SECONDS_ANNOTATION] === wanted && current[LEASE_SUSPENDED_ANNOTATION] === undefined) return;
  const annotations = { [LEASE_SECONDS_ANNOTATION]: wanted ?? null, [LEASE_SUSPENDED_ANNOTATION]: null };
  const patch = { metadata: { annotations } };
  await client.patch('nodes', name, { patchType: 'merge', patch, target: '', preconditions: { uid } });
}

async function revokedAmong(uids: readonly string[], node: string, pods: PodsByNode): Promise<string[]> {
  const cache = await pods.cache();
  await cache.fresh();
  const bound = pods.entries(cache, node).map(({ object }) => object as Pod);
  const kept = bound.filter((pod) => !isRevoked(pod) && pod.metadata.deletionTimestamp === undefined);
  const mayRun = new Set(kept.map(({ metadata }) => metadata.uid));
  return uids.filter((uid) => !mayRun.has(uid));
}
