/** Reads and writes a workload's Allocation. */
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import {
  type Allocation,
  ALLOCATION_TYPE,
  allocationNameOf,
  type AllocationSpec,
  type RecordedAuction,
} from '../../../../schemas/federation/allocation.js';
import type { Placement } from '../../../../schemas/federation/placement.js';
import { workloadClassOfKind } from '../../../../schemas/federation/propagated-types.js';
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import { controllerRef, keyOf } from '../../../../schemas/meta/object.js';
import { unlessGone } from '../../../../actors/controllers/write-errors.js';
import type { HubViews } from '../hub-views.js';
import type { ObjectState } from '../object-plan.js';
import type { Source } from '../objects/sources.js';
import type { WorkItem } from '../objects/work-view.js';
import { sharedClaimsOf } from '../objects/workload-pods.js';
import { REPLICAS_PER_STEP, type Shares } from './shares.js';
import { isDuplicatedWhole } from './whole-duplicates.js';

const keyOfAllocation = ({ namespace, kind, name }: Source) => keyOf(namespace, allocationNameOf(kind.kind, name));

export function allocationOf(views: HubViews, source: Source): Allocation | undefined {
  const allocation = views.get('allocations', keyOfAllocation(source));
  return allocation?.spec.uid === source.object.metadata.uid ? allocation : undefined;
}

/** Replicas that share a claim are not divided, because each member would give them another volume. */
export function modeOf(
  state: ObjectState,
  placement: Placement,
  allocation: Allocation | undefined,
): AllocationSpec['mode'] {
  const [{ kind, manifest }, { spec }] = [state.source, placement];
  const workloadClass = workloadClassOfKind(kind);
  if (workloadClass === 'whole') return isDuplicatedWhole(state, placement, allocation) ? 'Duplicate' : 'Whole';
  if (workloadClass === 'daemon' || spec.replicas !== 'Divide') return 'Duplicate';
  return sharedClaimsOf(kind, manifest).length > 0 ? 'Whole' : 'Divide';
}

/** The Allocation's shares or, if it is missing or of another mode, what the members run now. */
export function startingShares(
  allocation: Allocation | undefined,
  mode: AllocationSpec['mode'],
  works: ReadonlyMap<string, WorkItem>,
): Shares {
  if (mode === 'Duplicate') return new Map();
  if (allocation?.spec.mode === mode) return new Map(allocation.spec.clusters.map((share) => [share.name, share]));
  const running = Array.from(works.values(), ({ member: name, replicas = 1 }) => {
    const counted = Math.min(REPLICAS_PER_STEP, Math.max(replicas, mode === 'Whole' ? 1 : 0));
    return { name, replicas: counted, weight: Math.max(1, counted) };
  }).sort((a, b) => b.replicas - a.replicas || (a.name < b.name ? -1 : 1));
  return new Map(running.slice(0, mode === 'Whole' ? 1 : undefined).map((share) => [share.name, share]));
}

/**
 * Writes nothing if nothing has changed. The write is conditional on the version that the decision was based on, so of
 * two controllers only one succeeds. Duplicates need no Allocation unless they roll out in stages.
 */
export async function commitAllocation(
  client: ResourceClient,
  views: HubViews,
  source: Source,
  spec: AllocationSpec,
  auction: RecordedAuction | undefined,
): Promise<void> {
  const key = keyOfAllocation(source);
  const stored = views.get('allocations', key);
  const isNeeded = spec.mode !== 'Duplicate' || spec.approved !== undefined;
  const own = isNeeded ? allocationOf(views, source) : undefined;
  if (stored && !own)
    await unlessGone(client.delete(ALLOCATION_TYPE, key, { preconditions: { uid: stored.metadata.uid } }));
  if (!isNeeded) return;
  const recorded = own?.status?.auction;
  const isNews = auction !== undefined && !deepEqual({ ...auction, time: '' }, { ...recorded, time: '' });
  if (own && !isNews && deepEqual(own.spec, spec)) return;
  const status = (auction ?? recorded) ? { auction: auction ?? recorded } : {};
  if (own) return void (await client.replace(ALLOCATION_TYPE, { ...own, spec, status }, { isBrief: true }));
  const metadata = {
    name: allocationNameOf(source.kind.kind, source.name),
    namespace: source.namespace,
    ownerReferences: [{ ...controllerRef(source.object), blockOwnerDeletion: false }],
  };
  const draft = { apiVersion: 'troupe.dev/v1', kind: 'Allocation', metadata, spec, status };
  await client.create(ALLOCATION_TYPE, draft, { isBrief: true });
}
