/** Reports the hosts whose clocks differ from that of the gateway that was asked. */
import { describeClockOffset, type HostClockOffset } from '../../../schemas/clock-offset.js';
import { ofControlPlane } from './containment-reports.js';
import type { Finding } from './finding.js';
import type { Report } from './group-findings.js';
import type { ProblemScope } from './problem-scope.js';

/** Shown to those who may list nodes. */
export async function reportClockOffsets(
  offsets: readonly HostClockOffset[],
  scope: Pick<ProblemScope, 'includes'>,
  nowMs: number,
): Promise<Report[]> {
  if (offsets.length === 0 || !(await scope.includes('nodes', undefined))) return [];
  return offsets.map(({ host, offsetMs, forMs }) => {
    const finding: Finding = {
      reason: 'HostClockSkew',
      sinceMs: nowMs - forMs,
      cause: `The clock of host ${host} is ${describeClockOffset(offsetMs)} this gateway's, so tokens may be refused, and timestamps are wrong.`,
      advice: 'Synchronize the clocks of both machines (timedatectl set-ntp true).',
    };
    return ofControlPlane(host, finding, 'troupe actors');
  });
}
