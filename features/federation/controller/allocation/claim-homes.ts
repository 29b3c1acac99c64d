/**
 * Records the member that has a claim's data, as an Allocation of the claim. Each member has its own volume for a claim,
 * so workloads that are placed whole must follow it: those that share the claim, and a StatefulSet that is recreated.
 */
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import { ALLOCATION_TYPE, allocationNameOf } from '../../../../schemas/federation/allocation.js';
import type { PlacementProblem } from '../../../../schemas/federation/placement.js';
import { keyOf } from '../../../../schemas/meta/object.js';
import { retainedClaimsOf, sharedClaimsOf } from '../objects/workload-pods.js';
import type { WorkloadState } from './workload-state.js';

const [TYPE, KIND] = ['persistentvolumeclaims', 'PersistentVolumeClaim'];

function recordsOf({ source: { kind, manifest, namespace }, views }: WorkloadState) {
  return [...new Set([...sharedClaimsOf(kind, manifest), ...retainedClaimsOf(kind, manifest)])].map((claim) => {
    const name = allocationNameOf(KIND, claim);
    return { claim, name, record: views.get('allocations', keyOf(namespace, name)) };
  });
}

export interface ClaimHome {
  readonly claim: string;
  readonly member: string;
}

/** A home no longer counts once its member is fenced or deselected. */
export const claimHomesOf = (state: WorkloadState): ClaimHome[] =>
  recordsOf(state).flatMap(({ claim, record }) => {
    const member = record?.spec.clusters[0]?.name ?? '';
    return state.selected.get(member)?.isFenced === false ? [{ claim, member }] : [];
  });

export function claimProblem({ claim, member }: ClaimHome, cause: string): PlacementProblem {
  const fix = `to give up that data, delete the Allocation ${allocationNameOf(KIND, claim)}`;
  return { reason: 'ClaimElsewhere', message: `the data of claim ${claim} is in ${member}, ${cause}; ${fix}` };
}

/**
 * Call before the workload's own Allocation is committed. The writes are conditional, so of two workloads that share a
 * claim and have won different members, one fails and is placed again. Only a workload that `hasMoved` replaces a record.
 */
export async function recordClaimHomes(
  client: ResourceClient,
  state: WorkloadState,
  member: string,
  hasMoved: boolean,
): Promise<void> {
  const { source, views, placement } = state;
  const clusters = [{ name: member, replicas: 0, weight: 0 }];
  const spec = { type: TYPE, uid: '', placement: placement.metadata.name, mode: 'Whole', clusters };
  const homes = claimHomesOf(state);
  for (const { claim, name, record } of recordsOf(state)) {
    if (record) {
      const isStale = hasMoved && !homes.some((home) => home.claim === claim);
      if (isStale) await client.replace(ALLOCATION_TYPE, { ...record, spec }, { isBrief: true });
      continue;
    }
    const uid = views.objects.get(TYPE)?.get(keyOf(source.namespace, claim))?.uid;
    const ownerReferences = uid ? [{ apiVersion: 'v1', kind: KIND, name: claim, uid }] : undefined;
    const metadata = { name, namespace: source.namespace, ...(ownerReferences && { ownerReferences }) };
    const draft = { apiVersion: 'troupe.dev/v1', kind: 'Allocation', metadata, spec };
    await client.create(ALLOCATION_TYPE, draft, { isBrief: true });
  }
}
