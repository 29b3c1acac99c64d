/** Merges the findings of an owner that have the same reason into one problem, and sorts the problems. Pure. */
import { formatTime } from '../../../schemas/meta/time.js';
import { type LogSource, type Problem, type ProblemObject, problemReasons } from '../../../schemas/problems/problem.js';
import { adviseRecreation, specFixOf } from '../../../schemas/problems/spec-fix.js';
import { messageInAdvice } from '../../../schemas/text/advice-text.js';
import type { Finding } from './finding.js';

/** A finding that applies now. */
export interface Report {
  readonly finding: Finding;
  /** When the problem began, if that was before this finding. */
  readonly startMs?: number;
  readonly object: ProblemObject;
  readonly owner: ProblemObject;
  readonly event: string | undefined;
  readonly command: string;
}

/** A problem without its log lines. */
export interface FoundProblem {
  readonly problem: Problem;
  readonly log: LogSource | undefined;
}

const OBJECTS_MAX = 5;
/** Messages in statuses and Events may be long. */
const TEXT_LENGTH_MAX = 1_000;
const REASON_ORDER: readonly string[] = Object.keys(problemReasons);

export const ownerKeyOf = ({ kind, namespace = '', name }: ProblemObject): string => `${namespace}/${kind}/${name}`;

const shorten = (text: string): string => (text.length > TEXT_LENGTH_MAX ? `${text.slice(0, TEXT_LENGTH_MAX)}…` : text);

/** Owners with critical problems come first, and among those the cluster-scoped ones. */
export function groupFindings(reports: readonly Report[]): FoundProblem[] {
  const owners = Array.from(
    Map.groupBy(reports, ({ owner }) => ownerKeyOf(owner)),
    ([key, own]) => {
      const problems = Array.from(Map.groupBy(own, ({ finding }) => finding.reason).values(), merge);
      problems.sort((a, b) => REASON_ORDER.indexOf(a.problem.reason) - REASON_ORDER.indexOf(b.problem.reason));
      return { rank: `${problems.some(({ problem }) => problem.severity === 'critical') ? 0 : 1}${key}`, problems };
    },
  );
  return owners.sort((a, b) => (a.rank < b.rank ? -1 : 1)).flatMap(({ problems }) => problems);
}

/** The most recent finding describes the problem. Pods know more about it than their owner does. */
function merge(all: readonly Report[]): FoundProblem {
  const pods = all.filter(({ object }) => object.kind === 'Pod');
  const reports = (pods.length > 0 ? pods : all).toSorted((a, b) => b.finding.sinceMs - a.finding.sinceMs);
  const { finding, owner, event, command } = reports[0]!;
  const { reason, advice, log } = finding;
  const [alert, severity] = problemReasons[reason];
  const problem: Problem = {
    owner,
    reason,
    alert: finding.alert ?? alert,
    severity,
    since: formatTime(
      reports.reduce((first, one) => Math.min(first, one.startMs ?? one.finding.sinceMs), finding.sinceMs),
    ),
    cause: shorten(messageInAdvice(finding.cause + describeOtherNodes(finding, reports))),
    event: event && shorten(messageInAdvice(event)),
    advice: specFixOf(owner.kind, reason) === 'recreate' ? `${advice} ${adviseRecreation(owner.kind)}` : advice,
    command,
    objects: reports.slice(0, OBJECTS_MAX).map(({ object }) => object),
    count: reports.length,
  };
  return { problem, log };
}

function describeOtherNodes({ awaitedNode }: Finding, reports: readonly Report[]): string {
  const nodes = new Set(reports.flatMap(({ finding }) => finding.awaitedNode ?? []));
  const others = [...nodes].filter((node) => node !== awaitedNode).sort();
  return others.length > 0 ? ` Other pods wait for ${others.join(', ')}.` : '';
}
