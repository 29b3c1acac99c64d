/** What all parts are told. */
export interface BenchOptions {
  /** All where absent. */
  readonly workload?: readonly string[];
  readonly nodes: readonly number[];
  readonly rounds: number;
  readonly isQuick: boolean;
}

/** Node's flags for a server: the young memory that bootstrap.cjs gives it, and a profile where one is wanted. */
export function serverFlags(): readonly string[] {
  const folder = process.env['BENCH_PROFILE'];
  return ['--max-semi-space-size=32', ...(folder ? ['--cpu-prof', '--cpu-prof-dir', folder] : [])];
}

/** For a process that schedules and measures itself. */
export const subprocessFlags = (): readonly string[] => [...serverFlags(), '--expose-gc'];
