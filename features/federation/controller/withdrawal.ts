/** Handles an object that exists at the hub, but is not sent to members. */
import type { Clock } from '../../../runtime/process/clock.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { isReleased } from '../../../schemas/federation/federated-namespace.js';
import { workloadClassOfKind } from '../../../schemas/federation/propagated-types.js';
import { controllerOf } from '../../../schemas/meta/object.js';
import { WorkloadMemory } from './allocation/workload-memory.js';
import type { HubViews } from './hub-views.js';
import type { ObjectState } from './object-plan.js';
import { Renderer } from './objects/renderer.js';
import type { Source } from './objects/sources.js';
import type { WorkItem } from './objects/work-view.js';
import type { RemovalCause } from './objects/work-writes.js';
import { reportWorkload } from './report-workload.js';

export function removalCauseOf(source: Source | undefined, work: WorkItem): RemovalCause {
  const metadata = source?.object.metadata;
  if (!metadata || metadata.uid !== work.sourceUid) return 'deleted';
  if (isReleased(metadata)) return 'released';
  return metadata.deletionTimestamp ? 'deleted' : 'withdrawn';
}

/** Resets the status of a workload, which would otherwise go on counting the members' pods. */
export async function reportWithdrawn(
  { source, scope, allWorks }: Pick<ObjectState, 'source' | 'scope' | 'allWorks'>,
  context: { readonly views: HubViews; readonly clock: Clock; readonly client: ResourceClient },
): Promise<void> {
  const { kind, object, manifest } = source;
  // A Deployment writes the status of its ReplicaSets, and an operator at the hub may write a custom resource's.
  const hasOtherWriter = kind.custom ? allWorks.length === 0 : controllerOf(object)?.kind === 'Deployment';
  if (!workloadClassOfKind(kind) || hasOtherWriter || object.metadata.deletionTimestamp) return;
  const problem = isReleased(object.metadata)
    ? { reason: 'Released', message: 'it is released to the members, and can be deleted at the hub' }
    : { reason: 'HubOnly', message: 'it stays at the hub, which runs no pods in a federated namespace' };
  await reportWorkload(
    { source, scope, allWorks, works: new Map(), renderer: new Renderer(kind, { manifest, overrides: [] }) },
    { mode: 'Duplicate', shares: new Map(), members: [], isAutoscaled: false },
    { ...context, memory: new WorkloadMemory(context.clock), problems: [problem] },
  );
}
