/** Shows the cluster's problems as findings, so that `troupe doctor` fails whenever a critical problem exists. */
import { type ClusterClient, ServerError } from '../../../client/cluster-client.js';
import { hasCode } from '../../../client/server-error.js';
import { bad, type Finding, ok, summarizeNames, warn } from '../../../schemas/findings/finding.js';
import { keyOf } from '../../../schemas/meta/object.js';
import type { Problem, ProblemList } from '../../../schemas/problems/problem.js';
import { commandLine } from '../../../server/process/command-line.js';

const ABOUT = 'problems';
/** The rest are counted, and `troupe problems` lists them. */
const SHOWN_MAX = 20;

export async function problemFindings(client: Pick<ClusterClient, 'get'>): Promise<Finding[]> {
  try {
    return findingsOf(await client.get<ProblemList>('/troupe/v1/problems', { logLines: '0' }));
  } catch (error) {
    if (!(error instanceof ServerError)) throw error;
    // A user without the permission, or a cluster without the feature, is no fault of the cluster.
    const verdict = hasCode(error, 403) || hasCode(error, 404) ? warn : bad;
    return [verdict(ABOUT, `not checked: ${error.message}`, seeProblems())];
  }
}

const seeProblems = (): string => `see \`${commandLine('problems')}\``;

const isCritical = ({ severity }: Problem): boolean => severity === 'critical';

/** Pure. */
export function findingsOf({ problems, omitted, forbidden }: ProblemList): Finding[] {
  const criticalFirst = problems.toSorted((a, b) => Number(isCritical(b)) - Number(isCritical(a)));
  const findings = criticalFirst.slice(0, SHOWN_MAX).map(findingOf);
  const more = omitted + problems.length - findings.length;
  if (more > 0) findings.push(warn(ABOUT, `${more} more are not shown`, seeProblems()));
  if (forbidden.length > 0)
    findings.push(
      warn(ABOUT, `not checked, because you may not list them: ${summarizeNames(forbidden)}`, 'ask an administrator'),
    );
  return findings.length > 0 ? findings : [ok(ABOUT, 'none found')];
}

function findingOf(problem: Problem): Finding {
  const { owner, reason, cause, advice, command } = problem;
  const about = `problem: ${owner.kind} ${keyOf(owner.namespace, owner.name)}`;
  const says = `${reason}: ${cause.replace(/\.$/, '')}`;
  return (isCritical(problem) ? bad : warn)(about, says, `${advice} \`${command}\``);
}
