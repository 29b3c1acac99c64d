/** Words a report for the terminal. Pure. */
import type { Outcome, Report, Weakness } from '../../../../simulator/rehearsal/model/report.js';
import { columnsOf } from '../../../output/table.js';

export const secondsText = (seconds: number): string =>
  seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} min`;

export function headline({ title, verdict, scenarios }: Report): string {
  if (scenarios[0]?.outcomes.some(({ blocksDrain }) => blocksDrain)) return `${title} would not finish.`;
  return title + { harm: ' would do harm.', unknown: ': the result is unknown.', safe: ': no harm found.' }[verdict];
}

export function effectText({ effect, ready, downSeconds, blocksDrain }: Outcome): string {
  const count = `${ready.after} of ${ready.wanted} ready`;
  const time = downSeconds === undefined ? 'an unknown time' : `about ${secondsText(downSeconds)}`;
  const text = {
    deleted: 'deleted',
    staysDown: 'stays down',
    down: `down for ${time}${downSeconds !== undefined && ready.after < ready.wanted ? `, then ${count}` : ''}`,
    stuck: `rollout stuck with ${count}`,
    degraded: `stays at ${count}`,
    blocks: 'blocks the drain',
    unknown: 'unknown',
    recovers: ready.lowest < ready.after && ready.before > 0 ? `at least ${ready.lowest}, then ${count}` : count,
  }[effect];
  return blocksDrain && effect !== 'blocks' ? `${text}, blocks the drain` : text;
}

export interface Finding {
  readonly workload: string;
  readonly summary: string;
  readonly details: readonly string[];
  readonly outcome?: Outcome | undefined;
}

const detailsOf = ({ causes = [], doubts }: Pick<Outcome, 'doubts'> & Partial<Outcome>): string[] => [
  ...causes.map((cause) => `Cause: ${cause}`),
  ...doubts.map((doubt) => `Uncertain: ${doubt}`),
];

/** The workloads that are harmed or unknown. */
export function findingsOf({ weaknesses, scenarios }: Report): Finding[] {
  const ofWeakness = ({ workload, result, failure, fix, doubts }: Weakness): Finding => {
    const outcome = scenarios.find(({ title }) => title === failure)?.outcomes.find((it) => it.workload === workload);
    if (!outcome)
      return { workload, summary: result === 'unknown' ? result : 'already down', details: detailsOf({ doubts }) };
    const details = [...detailsOf(outcome), `Fix: ${fix}`];
    return { workload, summary: `${failure}: ${effectText(outcome)}`, details, outcome };
  };
  if (weaknesses) return weaknesses.filter(({ result }) => result !== 'survives').map(ofWeakness);
  return scenarios[0]!.outcomes
    .filter(({ effect }) => effect !== 'recovers')
    .map((it) => ({ workload: it.workload, summary: effectText(it), details: detailsOf(it), outcome: it }));
}

/** The harm and the doubts that belong to no workload. */
export const alertsOf = ({ weaknesses, scenarios, doubts }: Report) => [
  ...scenarios.flatMap(({ title, problems }) =>
    problems.map((it) => ['harm', `${weaknesses ? title : 'Problem'}: ${it}.`] as const),
  ),
  ...doubts.map((doubt) => ['unknown', `Unknown: ${doubt}.`] as const),
];

/** The last lines of a report. */
export function notesOf({ weaknesses, scenarios, trafficSeconds, notSimulated }: Report): string[] {
  const others = weaknesses
    ? `Workloads that keep a ready pod: ${weaknesses.filter(({ result }) => result === 'survives').length}.`
    : `Workloads that change without harm: ${scenarios[0]!.outcomes.filter((it) => it.effect === 'recovers').length}.`;
  const traffic = trafficSeconds
    ? [`Services send requests to the pods of a lost node for up to ${trafficSeconds} s.`]
    : [];
  return [others, ...traffic, `Not simulated: ${notSimulated.join('; ')}.`];
}

export function reportLines(report: Report): string[] {
  const rows = findingsOf(report).flatMap(({ workload, summary, details }) => [
    [`  ${workload}`, summary],
    ...details.map((detail) => ['', `  ${detail}`]),
  ]);
  return [headline(report), ...columnsOf(rows), ...alertsOf(report).map(([, text]) => text), ...notesOf(report)];
}
