/** Formats problems for a terminal. Pure. */
import { humanDuration } from '../../../schemas/meta/human-duration.js';
import { parseTime } from '../../../schemas/meta/time.js';
import type { Problem, ProblemList, ProblemObject } from '../../../schemas/problems/problem.js';

export interface ProblemsView {
  readonly namespace?: string | undefined;
  /** The terminal's width. Without one, lines are not wrapped. */
  readonly width?: number | undefined;
}

const LABEL_WIDTH = 11;
const TEXT_WIDTH_MIN = 40;
const NAMES_MAX = 3;

const plural = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

const titleOf = ({ kind, namespace, name }: ProblemObject): string =>
  `${kind} ${name}${namespace ? ` in namespace ${namespace}` : ''}`;

export function problemLines({ time, problems, omitted, forbidden }: ProblemList, view: ProblemsView): string[] {
  const owners = Map.groupBy(problems, ({ owner }) => titleOf(owner));
  const lines = [...owners].flatMap(([title, own]) => [
    title,
    ...own.flatMap((problem) => linesOf(problem, parseTime(time), view)),
    '',
  ]);
  const critical = problems.filter(({ severity }) => severity === 'critical').length;
  const where = view.namespace ? ` in namespace ${view.namespace}` : '';
  if (problems.length === 0) lines.push(`No problems found${where}.`);
  else lines.push(`${plural(problems.length, 'problem')}${where}${critical > 0 ? `, ${critical} critical` : ''}.`);
  if (omitted > 0) lines.push(`${omitted} more are not shown. Select a namespace with -n.`);
  const types = forbidden.map((type) => type.split('.')[0]).join(', ');
  if (types) lines.push(`Not checked, because you may not list them: ${types}.`);
  return lines;
}

function linesOf(problem: Problem, nowMs: number, { width = Number.POSITIVE_INFINITY }: ProblemsView): string[] {
  const { reason, severity, since, cause, event, log, advice, command } = problem;
  const text = (words: string) => wrap(words, Math.max(TEXT_WIDTH_MIN, width - LABEL_WIDTH));
  const ageMs = nowMs - parseTime(since);
  return [
    `  ${reason} (${severity}${ageMs > 0 ? `, for ${humanDuration(ageMs)}` : ''})`,
    ...field('Cause', text(cause)),
    ...field('Event', text(event ?? '')),
    ...affectedLines(problem, text),
    ...field('Log', log?.lines.map((line) => `| ${line}`) ?? []),
    ...field('Next', [...text(advice), `$ ${command}`]),
  ];
}

function affectedLines({ owner, objects, count }: Problem, text: (words: string) => string[]): string[] {
  const [first] = objects;
  if (!first || first.kind === owner.kind) return [];
  const names = objects.slice(0, NAMES_MAX).map(({ name }) => name);
  const more = count > names.length ? ` and ${count - names.length} more` : '';
  return field(`${first.kind}${count > 1 ? 's' : ''}`, text(names.join(', ') + more));
}

const field = (label: string, lines: readonly string[]): string[] =>
  lines.map((line, index) => (index === 0 ? `    ${label}: ` : '').padEnd(LABEL_WIDTH) + line);

/**
 * Also joins the lines of a message, so that it cannot imitate other output. A command stays on one line, so that it can
 * be pasted, and only the line of the problem's own command starts with `$`.
 */
function wrap(text: string, width: number): string[] {
  const lines: string[] = [];
  for (const word of text.match(/(?:`[^`]*`|\S)+/g) ?? []) {
    const last = lines.at(-1);
    if (last !== undefined && (last.length + word.length < width || word.startsWith('$')))
      lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(word);
  }
  return lines;
}
