/** Whether a workload has its replicas in the members. The hub has no pods that would show this. Pure. */
import { REPLICAS_AVAILABLE, shortfallReasons } from '../../../../schemas/federation/federation-report.js';
import type { PlacementProblem } from '../../../../schemas/federation/placement.js';
import { conditionOf, setCondition } from '../../../../schemas/meta/conditions.js';
import type { Condition, KubeObject } from '../../../../schemas/meta/object.js';
import { formatTime } from '../../../../schemas/meta/time.js';
import { listNames, UNREACHABLE } from '../problems.js';
import { type Rollout, sumOf } from './replica-counts.js';

export interface AvailabilityReport extends Rollout {
  readonly problems: readonly PlacementProblem[];
  /** Names the members that reject its pods, and their cause. */
  readonly rejection?: string | undefined;
  /** The members that should run their own copy, and whose status is outdated. */
  readonly silentMembers?: readonly string[] | undefined;
  readonly nowMs: number;
}

/** Its time is the start of the shortfall, however the counts change. */
export function availabilityCondition({ kind, status }: KubeObject, report: AvailabilityReport): readonly Condition[] {
  const earlier = conditionOf<Condition>(status?.conditions, REPLICAS_AVAILABLE);
  return setCondition(earlier && [earlier], judge(kind, report), formatTime(report.nowMs));
}

function judge(kind: string, report: AvailabilityReport): Condition {
  const { members, desired, unplaced, problems, rejection, silentMembers = [] } = report;
  const type = REPLICAS_AVAILABLE;
  const unreachable = problems.find(({ reason }) => reason === UNREACHABLE)?.message;
  // Only its members know how many replicas a DaemonSet should have.
  if (kind === 'DaemonSet' && members.length === 0 && unreachable)
    return {
      type,
      status: 'False',
      reason: shortfallReasons.all,
      message: `no replica is known to be available; ${unreachable}`,
    };
  const wanted = members.length > 0 ? unplaced + sumOf(members, (member) => member.desired) : desired;
  const available = sumOf(members, (member) => Math.min(member.available, member.desired));
  if (available >= wanted && silentMembers.length > 0)
    return { type, status: 'Unknown', reason: UNREACHABLE, message: `no status from ${listNames(silentMembers)}` };
  if (available >= wanted) return { type, status: 'True', reason: 'AllAvailable', message: 'no replica is missing' };
  const partialReason = rejection === undefined ? shortfallReasons.some : shortfallReasons.rejected;
  const counts = `${available} of ${wanted} replicas are ${unreachable ? 'known to be ' : ''}available`;
  const message = [counts, unreachable, rejection].filter(Boolean).join('; ');
  return { type, status: 'False', reason: available === 0 ? shortfallReasons.all : partialReason, message };
}
