/** Turns a report into findings, grouped by cause and worst first. The text and the HTML page both show these. Pure. */
import {
  EFFECTS,
  type Effect,
  isOutage,
  type Outcome,
  type Report,
  verdictOfEffect,
  type Weakness,
} from '../../../simulator/rehearsal/model/report.js';

export interface Finding {
  readonly workload: string;
  readonly effect: Effect;
  readonly summary: string;
  /** Lines that begin with `Cause:`, `Fix:` or `Uncertain:`. */
  readonly details: readonly string[];
  readonly outcome?: Outcome | undefined;
  readonly patch?: object | undefined;
}

/** Findings with the same effect and details. */
export type Group = readonly [Finding, ...Finding[]];

export const secondsText = (seconds: number): string =>
  seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} min`;

export function effectText({ effect, ready, downSeconds, blocksDrain, budget }: Outcome): string {
  const count = `${ready.after} of ${ready.wanted} ready`;
  const time = downSeconds === undefined ? 'an unknown time' : `about ${secondsText(downSeconds)}`;
  const left = budget ? ` (${ready.lowest} left; budget ${budget.name} needs ${budget.needed})` : '';
  const text = {
    deleted: 'deleted',
    staysDown: `stays down${left}`,
    down: `down for ${time}${left}${downSeconds !== undefined && ready.after < ready.wanted ? `, then ${count}` : ''}`,
    stuck: `rollout stuck with ${count}`,
    degraded: `stays at ${count}`,
    blocks: 'blocks the drain',
    unknown: 'unknown',
    recovers: ready.lowest < ready.after && ready.before > 0 ? `at least ${ready.lowest}, then ${count}` : count,
  }[effect];
  return blocksDrain && effect !== 'blocks' ? `${text}, blocks the drain` : text;
}

/** Adds the name by which `--accept` takes the doubt. */
export function doubtText({ namedDoubts }: Report, text: string, workload?: string): string {
  const names = namedDoubts.filter((it) => it.text === text && !it.isAccepted).map(({ name }) => name);
  const name =
    names.find((it) => it.endsWith(`/${workload}`)) ?? (names.length > 1 ? names[0]!.split('/')[0] : names[0]);
  return name ? `${text} [${name}]` : text;
}

function detailsOf(report: Report, workload: string, causes: readonly string[], doubts: readonly string[]): string[] {
  return [
    ...causes.map((cause) => `Cause: ${cause}`),
    ...doubts.map((doubt) => `Uncertain: ${doubtText(report, doubt, workload)}`),
  ];
}

function findingOfOutcome(report: Report, outcome: Outcome): Finding {
  const { workload, effect, causes, doubts } = outcome;
  return {
    workload,
    effect,
    summary: effectText(outcome),
    details: detailsOf(report, workload, causes, doubts),
    outcome,
  };
}

function findingOfWeakness(report: Report, { workload, result, failure, fix, patch, doubts }: Weakness): Finding {
  const outcome = report.scenarios
    .find(({ title }) => title === failure)
    ?.outcomes.find((it) => it.workload === workload);
  const details = detailsOf(report, workload, outcome?.causes ?? [], doubts);
  if (!outcome && result === 'unknown') return { workload, effect: result, summary: result, details };
  if (!outcome) return { workload, effect: 'staysDown', summary: 'already down', details };
  const summary = `${failure}: ${effectText(outcome)}`;
  return { workload, effect: outcome.effect, summary, details: [...details, `Fix: ${fix}`], outcome, patch };
}

/** The workloads and Services that are harmed or unknown, worst first. */
export function findingsOf(report: Report): Finding[] {
  const findings = report.weaknesses
    ? report.weaknesses.filter(({ result }) => result !== 'survives').map((it) => findingOfWeakness(report, it))
    : report.scenarios[0]!.outcomes.filter(({ effect }) => effect !== 'recovers').map((it) =>
        findingOfOutcome(report, it),
      );
  const secondsOf = ({ outcome }: Finding): number => outcome?.downSeconds ?? 0;
  return findings.sort((a, b) => EFFECTS.indexOf(a.effect) - EFFECTS.indexOf(b.effect) || secondsOf(b) - secondsOf(a));
}

export function groupsOf(report: Report): Group[] {
  const groups = Map.groupBy(findingsOf(report), ({ effect, details }) => JSON.stringify([effect, details]));
  return [...groups.values()] as [Finding, ...Finding[]][];
}

/** For `weakest`: the harm that `lose` would report for its failures, but that is no outage. */
export function lesserHarmOf({ weaknesses, scenarios }: Report): string[] {
  if (!weaknesses) return [];
  const listed = new Set(weaknesses.filter(({ result }) => result !== 'survives').map(({ workload }) => workload));
  const lines: string[] = [];
  for (const { title, problems, outcomes } of scenarios) {
    lines.push(...problems.map((problem) => `${title}: ${problem}.`));
    for (const outcome of outcomes) {
      if (listed.has(outcome.workload) || isOutage(outcome) || verdictOfEffect(outcome.effect) !== 'harm') continue;
      listed.add(outcome.workload);
      lines.push(
        `${title}: ${outcome.workload} ${effectText(outcome)}; ${outcome.causes[0] ?? 'a pod is not replaced'}.`,
      );
    }
  }
  return lines;
}
