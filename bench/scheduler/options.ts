/** Options common to all scheduler benchmarks. */
export interface BenchOptions {
  /** Defaults to all workloads. */
  readonly workload?: readonly string[];
  readonly nodes: readonly number[];
  readonly rounds: number;
  readonly isQuick: boolean;
}

/** Node.js flags for a server: the young generation size that bootstrap.cjs sets, and CPU profiling if requested. */
export function serverFlags(): readonly string[] {
  const folder = process.env['BENCH_PROFILE'];
  return ['--max-semi-space-size=32', ...(folder ? ['--cpu-prof', '--cpu-prof-dir', folder] : [])];
}

/** Node.js flags for a subprocess that runs the scheduler and measures itself. */
export const subprocessFlags = (): readonly string[] => [...serverFlags(), '--expose-gc'];
