/** The result of a sweep, as JSON and as text. Pure. */
import type { StoryLine } from '../../simulator/extension/findings/story.js';
import { formatFinding, formatStory } from '../../simulator/extension/test-report.js';
import { type CaseResult, RESULTS } from './case-decider.js';
import type { OperatorFinding, OperatorFindingType } from './judge/operator-finding.js';
import type { Sweep } from './sweep.js';

export interface ReportedFinding extends Omit<OperatorFinding, 'subject'> {
  readonly step: number;
  /** All that have shown it. The message and the story are those of the first. */
  readonly cases: readonly string[];
  readonly story: readonly StoryLine[];
}

export interface OperatorReport {
  /**
   * `untested` if at most half of the cases that ran have passed, or if one was aborted, or was asked for and has not.
   * Otherwise `incomplete` if some were not run.
   */
  readonly verdict: 'passed' | 'failed' | 'untested' | 'incomplete';
  readonly findings: readonly ReportedFinding[];
  readonly cases: readonly Pick<CaseResult, 'id' | 'result' | 'cause'>[];
  /** The fields that vary without any fault, by object. They are not compared. */
  readonly masks: Readonly<Record<string, readonly string[]>>;
}

const ADVICE: Readonly<Record<OperatorFindingType, string>> = {
  'different-result':
    'Return every error, and derive each write from the current objects, not from an earlier write or event. If the difference is intended, add it to `ignore`.',
  duplicate: "Derive the name from the owner's, so that a repeated create cannot succeed.",
  orphan: 'Give it an ownerReference, or a finalizer that is stored before you create it and removed after it is gone.',
  'stuck-finalizer': 'The cleanup must also succeed if its work is already done, or was never needed.',
  'endless-writes': 'Each write starts another reconciliation. Write only when something has to change.',
  crash: 'Check every error, and expect objects that are missing, half made or out of date.',
  'failed-check': 'It still failed after the recovery time. If the operator needs longer, raise `recovery`.',
};
const LISTED_MAX = 10;

function verdictOf(results: readonly CaseResult[], isSelection: boolean): OperatorReport['verdict'] {
  const countOf = (wanted: CaseResult['result']): number => results.filter(({ result }) => result === wanted).length;
  if (countOf('failed') > 0) return 'failed';
  if (isSelection) return countOf('passed') === results.length ? 'passed' : 'untested';
  if (countOf('aborted') > 0 || 2 * countOf('passed') <= results.length - countOf('not run')) return 'untested';
  return countOf('not run') > 0 ? 'incomplete' : 'passed';
}

/** A difference that has not recurred is no finding, but may be a race. */
const causeOf = ({ result, finding, cause }: CaseResult): string | undefined =>
  result === 'not confirmed' ? finding!.message.split('\n')[0] : cause;

/** `isSelection` is set if the user has named the cases. Only then do stories have the operator's log. */
export function reportOf({ baseline, results }: Sweep, isSelection: boolean): OperatorReport {
  const failed = results.filter(({ result }) => result === 'failed');
  const groups = Map.groupBy(failed, ({ finding }) => `${finding!.type} ${finding!.subject}`);
  const findings = [...groups.values()].map((group): ReportedFinding => {
    const { subject: _, ...finding } = group[0]!.finding!;
    const story = group[0]!.story.filter(({ isDetail }) => isSelection || !isDetail);
    return { ...finding, cases: group.map(({ id }) => id), story };
  });
  const cases = results.map((it) => ({ id: it.id, result: it.result, cause: causeOf(it) }));
  return { verdict: verdictOf(results, isSelection), findings, cases, masks: baseline.masks.learned };
}

function listSome(items: readonly string[], separator: string): string {
  const rest = items.length - LISTED_MAX;
  return [...items.slice(0, LISTED_MAX), ...(rest > 0 ? [`… and ${rest} more`] : [])].join(separator);
}

const section = (title: string, lines: readonly string[]): string[] =>
  lines.length > 0 ? [`${title}:\n  ${listSome(lines, '\n  ')}`] : [];

function describeFinding({ type, step, message, story, cases }: ReportedFinding, isSelection: boolean): string {
  const title = `FAILED after step ${step}: ${type}`;
  const told = formatFinding({ title, message, story, advice: ADVICE[type] }, isSelection);
  return [told, `To repeat it, add --case ${cases[0]}`, ...section('The same in', cases.slice(1))].join('\n\n');
}

export function reportText(report: OperatorReport, { results }: Sweep, isSelection: boolean): string {
  const withResult = (wanted: CaseResult['result']): CaseResult[] => results.filter(({ result }) => result === wanted);
  const idsOf = (wanted: CaseResult['result']): string[] =>
    withResult(wanted).map(({ id, cause }) => (cause ? `${id}: ${cause}` : id));
  const counts = RESULTS.flatMap((it) => (idsOf(it).length > 0 ? `${idsOf(it).length} ${it}` : []));
  const stories = results.filter(({ result }) => isSelection && !['failed', 'aborted', 'not run'].includes(result));
  const masks = Object.entries(report.masks).map(([object, paths]) => `${object}: ${listSome(paths, ', ')}`);
  const repaired = withResult('passed').flatMap(({ id, cause }) => (cause ? `${id}: ${cause}` : []));
  const once = withResult('not confirmed').map((it) => `${it.id}: ${causeOf(it)}`);
  return [
    ...section('Not compared, because they vary without any fault', masks),
    ...stories.map(({ id, result, story }) => `${id}: ${result}\n${formatStory(story, true)}`),
    ...report.findings.map((finding) => describeFinding(finding, isSelection)),
    ...section('Passed, but created more or fewer objects than without a fault', repaired),
    ...section('Not confirmed, because a second run ended differently', once),
    ...section('Not reached, so the fault never struck', idsOf('not reached')),
    ...section('Aborted', idsOf('aborted')),
    ...section('Not run', idsOf('not run')),
    `${report.findings.length} finding${report.findings.length === 1 ? '' : 's'}. Cases: ${counts.join(', ') || 'none'}.`,
  ].join('\n\n');
}
