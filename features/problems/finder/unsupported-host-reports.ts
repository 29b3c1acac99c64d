/** Reports the hosts that are too old to run beside the gateway that was asked. */
import type { UnsupportedHost } from '../../../schemas/messages/hosts.js';
import { OLDEST_PEER } from '../../../schemas/release.js';
import { ofControlPlane } from './containment-reports.js';
import type { Finding } from './finding.js';
import type { Report } from './group-findings.js';
import type { ProblemScope } from './problem-scope.js';

/** Shown to those who may list nodes. */
export async function reportUnsupportedHosts(
  hosts: readonly UnsupportedHost[],
  scope: Pick<ProblemScope, 'includes'>,
  nowMs: number,
): Promise<Report[]> {
  if (hosts.length === 0 || !(await scope.includes('nodes', undefined))) return [];
  return hosts.map(({ host, forMs }) => {
    const finding: Finding = {
      reason: 'HostOutdated',
      sinceMs: nowMs - forMs,
      cause: `Host ${host} runs a version before ${OLDEST_PEER}, and may handle the cluster's objects wrongly.`,
      advice: "Stop it now, and start it with the other hosts' version.",
    };
    return ofControlPlane(host, finding, 'troupe upgrade status');
  });
}
