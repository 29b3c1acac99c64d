/** Reports that the gateway that was asked cannot reach all hosts. */
import { ofControlPlane } from './containment-reports.js';
import { type Finding, sentence } from './finding.js';
import type { Report } from './group-findings.js';
import type { ProblemScope } from './problem-scope.js';

export type FindHostFailure = () => string | undefined | Promise<string | undefined>;

/** Shown to everyone, because the statuses of their objects may be outdated. The detail names hosts. */
export async function findUnreachableHosts(
  findFailure: FindHostFailure | undefined,
  scope: Pick<ProblemScope, 'includes'>,
  nowMs: number,
): Promise<Report[]> {
  const failure = await findFailure?.();
  if (failure === undefined) return [];
  const detail = (await scope.includes('nodes', undefined)) ? `: ${sentence(failure)}` : '.';
  const finding: Finding = {
    reason: 'HostUnreachable',
    sinceMs: nowMs,
    cause: `Writes through this gateway can fail, and statuses may be outdated${detail}`,
    advice: 'Check that the hosts run, and that all NATS servers reach each other.',
  };
  return [ofControlPlane('hosts', finding, "kubectl get --raw '/readyz?verbose'")];
}
