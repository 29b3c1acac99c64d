/**
 * Runs test files in two lanes. Tests of real processes leave processors idle while they wait for containers, leases
 * and timers. Tests that only compute run beside them at a low priority, and so use that time.
 */
import { availableParallelism } from 'node:os';
import { type AvaResult, type AvaSetting, runAva } from './run-ava.js';
import { compiledPathOf } from './test-groups.js';
import { longestFirst, onlyComputes } from './test-suites.js';

/** At this niceness, a process gets a tenth of the share of an ordinary one. Its deadlines grow by that factor. */
const LOW_PRIORITY = ['nice', '-n', '10'];
const LOW_PRIORITY_SLOWNESS = 10;
/** ava's `timeout` in package.json, times that factor. */
const LOW_PRIORITY_TIMEOUT = '--timeout=200m';

export interface Lanes {
  readonly ordinary: readonly string[];
  /** These need no program and no engine, so they start while those are still being provided. */
  readonly computing: readonly string[];
}

const toArguments = (files: readonly string[]): string[] => longestFirst(files).map(compiledPathOf);

/** Flags need a single lane, because ava fails if one such as `--match` selects nothing. */
export function lanesOf(files: readonly string[], flags: readonly string[]): Lanes {
  const ordinary = files.filter((file) => !onlyComputes(file));
  if (flags.length > 0 || ordinary.length === 0) return { ordinary: files, computing: [] };
  return { ordinary, computing: files.filter(onlyComputes) };
}

export const runOrdinary = (
  files: readonly string[],
  flags: readonly string[],
  setting: AvaSetting,
): Promise<AvaResult> => runAva({ ...setting, args: [...flags, ...toArguments(files)] });

export async function runAtLowPriority(files: readonly string[], setting: AvaSetting): Promise<AvaResult[]> {
  if (files.length === 0) return [];
  const slowness = Number(setting.env['TROUPE_SLOWNESS'] ?? 1) * LOW_PRIORITY_SLOWNESS;
  const result = await runAva({
    ...setting,
    entering: [...LOW_PRIORITY, ...setting.entering],
    env: { ...setting.env, TROUPE_SLOWNESS: String(slowness) },
    concurrency: availableParallelism(),
    args: [LOW_PRIORITY_TIMEOUT, ...toArguments(files)],
  });
  return [result];
}
