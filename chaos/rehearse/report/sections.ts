/** Words the parts of a report besides its findings. Pure. */
import type { Report, Verdict } from '../../../simulator/rehearsal/model/report.js';
import { doubtText, lesserHarmOf } from './findings.js';

export interface Section {
  readonly title: string;
  readonly lines: readonly string[];
}

const count = (n: number, noun: string): string => `${n} ${noun}${n === 1 ? '' : 's'}`;

function safeText({ weaknesses, untried, namedDoubts, allowedOutages }: Report): string {
  const accepted = new Set(namedDoubts.filter(({ isAccepted }) => isAccepted).map(({ name }) => name)).size;
  const conditions = [
    ...(allowedOutages.length > 0 ? [count(allowedOutages.length, 'allowed outage')] : []),
    ...(untried.length > 0 ? [`untried changes in ${count(untried.length, 'object')}`] : []),
    ...(accepted > 0 ? [count(accepted, 'accepted doubt')] : []),
  ];
  const result = weaknesses ? ' takes no workload down' : `: no ${allowedOutages.length > 0 ? 'other ' : ''}harm found`;
  return conditions.length > 0 ? `${result}, with ${conditions.join(' and ')}.` : `${result}.`;
}

export function headline(report: Report): string {
  const { title, verdict, scenarios } = report;
  if (scenarios[0]?.outcomes.some(({ blocksDrain }) => blocksDrain)) return `${title} would not finish.`;
  return title + { harm: ' would do harm.', unknown: ': the result is unknown.', safe: safeText(report) }[verdict];
}

/** The harm that belongs to no workload. */
export const problemsOf = ({ weaknesses, scenarios }: Report): [Verdict, string][] =>
  weaknesses ? [] : scenarios[0]!.problems.map((problem) => ['harm', `Problem: ${problem}.`]);

/** The doubts that belong to no workload. */
export const doubtsOf = (report: Report): [Verdict, string][] =>
  report.doubts.map((text) => ['unknown', `Unknown: ${doubtText(report, text)}.`]);

/** Only those that have lines. */
export function sectionsOf(report: Report): Section[] {
  const { warnings, untried, namedDoubts } = report;
  const accepted = namedDoubts.filter(({ isAccepted }) => isAccepted).map(({ name }) => name);
  return [
    { title: 'No outage, but `lose` counts these as harm', lines: lesserHarmOf(report) },
    { title: 'Warnings', lines: warnings.map(({ object, text }) => `${object}: ${text}`) },
    {
      title:
        'Not tried, because only real containers would show the effect (with --strict, the result is then unknown)',
      lines: untried.map(({ object, fields }) => `${object}: ${fields.join(', ')}`),
    },
    { title: 'Accepted', lines: accepted.length > 0 ? [[...new Set(accepted)].join(', ')] : [] },
  ].filter(({ lines }) => lines.length > 0);
}

/** The last lines of a report. */
export function notesOf({ weaknesses, scenarios, trafficSeconds, notSimulated, namedDoubts }: Report): string[] {
  const others = weaknesses
    ? `Workloads that keep the pods they need: ${weaknesses.filter(({ result }) => result === 'survives').length}.`
    : `Workloads that change without harm: ${scenarios[0]!.outcomes.filter((it) => it.effect === 'recovers').length}.`;
  const traffic = trafficSeconds
    ? [`Services send requests to the pods of a lost node for up to ${trafficSeconds} s.`]
    : [];
  const patches = weaknesses?.some(({ patch }) => patch)
    ? ['`-o json` and `--html` have the patch of each rehearsed fix.']
    : [];
  const open = namedDoubts.find(({ isAccepted }) => !isAccepted);
  const accept = open ? [`If you have checked a doubt, accept it by its name, as in \`--accept ${open.name}\`.`] : [];
  return [others, ...traffic, ...patches, ...accept, `Not simulated: ${notSimulated.join('; ')}.`];
}
