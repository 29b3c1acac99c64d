/** Compares placement without commits against a plain scan, alternating in the same process. */
import { median } from '../harness/distribution.js';
import { Subprocess } from '../harness/subprocess.js';
import type { Figure } from '../harness/report.js';
import { type BenchOptions, subprocessFlags } from './options.js';
import type { PlacementResult, PlacementRun } from './placement.js';

const micros = (value: number) => `${value.toFixed(2)} µs`;
const NODES = 5_000;

/**
 * Two batch sizes, for a long and a short queue of pending pods. Hostname anti-affinity allows only one pod per node.
 */
const runs: readonly (PlacementRun & { readonly most: number })[] = [
  { template: 'default', pods: 50_000, group: 1_024, nodes: NODES, most: 4 },
  { template: 'default', pods: 50_000, group: 64, nodes: NODES, most: 4 },
  { template: 'topology-spreading', pods: 20_000, group: 1_024, nodes: NODES, most: 20 },
  { template: 'preferred-topology-spreading', pods: 20_000, group: 1_024, nodes: NODES, most: 20 },
  { template: 'pod-affinity', pods: 20_000, group: 1_024, nodes: NODES, most: 20 },
  { template: 'pod-anti-affinity', pods: 4_000, group: 1_024, nodes: NODES, most: 20 },
  { template: 'preferred-pod-affinity', pods: 20_000, group: 1_024, nodes: NODES, most: 20 },
];

export async function placementBenchmark(
  options: BenchOptions,
  say: (text: string) => void,
): Promise<readonly Figure[]> {
  const figures: Figure[] = [];
  for (const { most, ...run } of runs) {
    const name = `${run.template}, ${run.group.toLocaleString('en-US')} pods per call`;
    const rounds = await roundsOf({ ...run, pods: options.isQuick ? run.pods / 10 : run.pods }, options.rounds);
    const ratio = median(rounds.map(({ oursMicros, bareMicros }) => oursMicros / bareMicros));
    const value = micros(median(rounds.map(({ oursMicros }) => oursMicros)));
    const bare = micros(median(rounds.map(({ bareMicros }) => bareMicros)));
    say(`${name}: ${value}, baseline ${bare}`);
    figures.push({
      name: `Placement time per pod, 5,000 nodes: ${name}`,
      value,
      limit: `${bare} (plain scan with sampling)`,
      ratio,
      note: `target: at most ${most}`,
    });
  }
  return figures;
}

async function roundsOf(run: PlacementRun, count: number): Promise<PlacementResult[]> {
  const program = Subprocess.start('scheduler/placement', subprocessFlags());
  try {
    await program.ask<PlacementResult>(run); // JIT warm-up.
    const rounds: PlacementResult[] = [];
    for (let round = 1; round <= count; round++) rounds.push(await program.ask<PlacementResult>(run));
    await program.end();
    return rounds;
  } finally {
    await program.stop();
  }
}
