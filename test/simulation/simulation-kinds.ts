/** The kinds of lives that are lived from seeds. */
import { runFullSimulation } from './full/run-full-simulation.js';
import { runHostSimulation } from './hosts/run-host-simulation.js';
import { runFailoverSimulation } from './failover/run-failover-simulation.js';
import { runClusterSimulation } from './run-cluster-simulation.js';

export interface SeedReport {
  readonly seed: number;
  readonly commits: number;
  readonly faults: ReadonlyMap<string, number>;
  readonly steps: number;
  readonly virtualMs: number;
  /** Of everything that happened: equal for equal seeds. */
  readonly digest: string;
  readonly failure: Error | undefined;
  readonly lastLines: readonly string[];
}

/** clusters: whole clusters of one process. hosts: several hosts over a faulty bus and store. full: whole control planes, gateways and machines over these. keepers: three machines that keep the store's master. */
export type SimulationKind = 'clusters' | 'hosts' | 'full' | 'keepers';

export const simulationKinds: Readonly<Record<SimulationKind, (seed: number) => Promise<SeedReport>>> = {
  clusters: runClusterSimulation,
  hosts: runHostSimulation,
  full: runFullSimulation,
  keepers: runFailoverSimulation,
};

/** What `npm run simulate` is to be told to live it again. */
export const flagOf = (kind: SimulationKind): string => (kind === 'clusters' ? '' : `--${kind} `);

/** The last lines of a life that failed, what failed, and how to repeat it. */
export function failureText(
  kind: SimulationKind,
  { seed, steps, failure, lastLines }: SeedReport,
  lines: number,
): string {
  const { invariant } = failure as { invariant?: string };
  return [
    ...(lines > 0 ? lastLines.slice(-lines) : []).map((line) => `    ${line.slice(0, 240)}`),
    `FAILED seed ${seed}, step ${steps}: ${invariant ? `${invariant}: ${failure!.message}` : (failure!.stack ?? failure!.message)}`,
    `  again: npm run simulate -- ${flagOf(kind)}--seed ${seed}`,
  ].join('\n');
}
