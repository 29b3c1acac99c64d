/** The status at the hub of a custom workload: that of one member, with the replica counts of all. Pure. */
import { withValueAtPath } from '../../../../schemas/kinds/custom-scale.js';
import { countPathsOf } from '../objects/custom-workload.js';
import type { Source } from '../objects/sources.js';
import type { WorkItem } from '../objects/work-view.js';
import { customStatusOf } from './object-status.js';
import { combineCounts } from './replica-counts.js';
import type { WorkloadReport } from './workload-status.js';

/** `works` are those of the reachable members. Returns undefined to leave the status as it is. */
export function customWorkloadStatusOf(
  { kind, object }: Source,
  works: readonly WorkItem[],
  report: WorkloadReport,
): unknown {
  if (!kind.subresources.some(({ name }) => name === 'status')) return undefined;
  const { generation = 1 } = object.metadata;
  // The member's own conditions would hide that replicas are missing elsewhere.
  const isObserved = report.unplaced === 0 && report.members.every((member) => member.isObserved);
  const status = customStatusOf(works, isObserved ? generation : generation - 1) ?? object['status'];
  if (!status) return undefined;
  const { replicas, updated, ready, available } = combineCounts(report);
  const counts = [replicas, updated, ready, available];
  // Where two counts have one path, the first is its meaning.
  const write = (next: { status: unknown }, path: string, index: number) => withValueAtPath(next, path, counts[index]);
  return countPathsOf(kind)!.reduceRight(write, { status }).status;
}
