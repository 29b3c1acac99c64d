/** The latest result of each form of each check: this machine's below build/, and the manual's in results.json. */
import { existsSync, globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomicSync } from '../../../runtime/process/atomic-file.js';
import { root } from '../../harness/source-rules.js';
import type { TreeState } from './working-tree.js';

export const LOCAL_DIRECTORY = path.join(root, 'build', 'checks');
export const PUBLISHED_FILE = path.join(root, 'test/checks/runner/results.json');

const FORMS = ['full', 'short', 'custom'] as const;
const OUTCOMES = ['passed', 'incomplete', 'failed', 'not run'] as const;

export interface Result extends TreeState {
  readonly name: string;
  /** A `custom` run had the user's own arguments or variables, so it says nothing about the other forms. */
  readonly form: (typeof FORMS)[number];
  /** `incomplete` means that nothing failed, but tests or parts were skipped. */
  readonly outcome: (typeof OUTCOMES)[number];
  /** What failed or is lacking. */
  readonly reasons: readonly string[];
  readonly startedAt: string;
  readonly seconds: number;
}

type Run = Pick<Result, 'name' | 'form'>;

export const fileOf = (directory: string, { name, form }: Run, extension: 'json' | 'log'): string =>
  path.join(directory, `${name}.${form}.${extension}`);

export const saveResult = (directory: string, result: Result): void =>
  writeFileAtomicSync(fileOf(directory, result, 'json'), JSON.stringify(result), 0o644);

function isResult(value: unknown): value is Result {
  const { name, form, outcome, reasons, startedAt, seconds } = (value ?? {}) as Partial<Result>;
  return (
    typeof name === 'string' &&
    FORMS.some((known) => known === form) &&
    OUTCOMES.some((known) => known === outcome) &&
    Array.isArray(reasons) &&
    typeof startedAt === 'string' &&
    typeof seconds === 'number'
  );
}

/** Undefined if the file is unreadable or not JSON. */
function readJson(file: string): unknown {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    return undefined;
  }
}

/** A damaged file counts as no result. The check's next run replaces it. */
export const readLocalResults = (directory: string, warn: (line: string) => void = console.error): Result[] =>
  globSync('*.json', { cwd: directory }).flatMap((name) => {
    const file = path.join(directory, name);
    const value = readJson(file);
    if (isResult(value) && fileOf(directory, value, 'json') === file) return [value];
    warn(`Ignoring ${file}, which is not a result of that check.`);
    return [];
  });

/** Throws one line if the file is damaged, because writing it again would lose other machines' results. */
export function readPublishedResults(file: string = PUBLISHED_FILE): Result[] {
  const value = existsSync(file) ? readJson(file) : [];
  if (Array.isArray(value) && value.every(isResult)) return value;
  throw new Error(`${file} is not a list of results: resolve its merge conflict, or restore it with Git`);
}

export const findResult = (results: readonly Result[], { name, form }: Run): Result | undefined =>
  results.find((result) => result.name === name && result.form === form);

/** Whether `--resume` may keep a result instead of running the check again. */
export const isReusable = ({ form, outcome, commit, dirty }: Result, tree: TreeState): boolean =>
  form !== 'custom' &&
  (outcome === 'passed' || outcome === 'incomplete') &&
  commit !== undefined &&
  commit === tree.commit &&
  dirty === tree.dirty;

/** Keeps the latest result of each declared form. A machine that cannot run a check does not replace a real result. */
export function selectPublished(results: readonly Result[]): Result[] {
  const rank = ({ outcome, startedAt }: Result) => `${Number(outcome !== 'not run')} ${startedAt}`;
  const ranked = results
    .filter(({ form, commit }) => form !== 'custom' && commit !== undefined)
    .sort((a, b) => rank(b).localeCompare(rank(a)));
  return ranked
    .filter((result) => findResult(ranked, result) === result)
    .sort((a, b) => a.name.localeCompare(b.name) || a.form.localeCompare(b.form));
}

export const describeOutcome = ({ outcome, reasons }: Result): string =>
  reasons.length > 0 ? `${outcome}: ${reasons.join('; ')}` : outcome;

export const describeCommit = ({ commit = 'an unknown commit', dirty }: TreeState): string =>
  dirty ? `${commit}-dirty` : commit;

/** 1 if a check failed, 2 if one did not run or skipped something, and otherwise 0. */
export function exitCodeOf(results: readonly Result[], allowSkips: boolean): number {
  const outcomes = new Set(results.map(({ outcome }) => outcome));
  if (outcomes.has('failed')) return 1;
  return outcomes.has('not run') || (outcomes.has('incomplete') && !allowSkips) ? 2 : 0;
}
