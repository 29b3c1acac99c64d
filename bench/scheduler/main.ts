/**
 * `npm run bench:scheduler` runs the workloads of Kubernetes' scheduler_perf, and benchmarks of the scheduler's limits.
 */
import { availableParallelism, cpus } from 'node:os';
import { Command, InvalidArgumentError } from 'commander';
import { type Figure, tableOf } from '../harness/report.js';
import type { BenchOptions } from './options.js';
import { workloads } from './workloads.js';

type SchedulerBenchmark = (options: BenchOptions, say: (text: string) => void) => Promise<readonly Figure[]>;

const benchmarks: Readonly<Record<string, () => Promise<SchedulerBenchmark>>> = {
  workloads: async () => (await import('./workload-benchmark.js')).workloadBenchmark,
  growth: async () => (await import('./growth-benchmark.js')).growthBenchmark,
  http: async () => (await import('./http-benchmark.js')).httpBenchmark,
  placement: async () => (await import('./placement-benchmark.js')).placementBenchmark,
  cluster: async () => (await import('./cluster-benchmark.js')).clusterBenchmark,
  memory: async () => (await import('./memory-benchmark.js')).memoryBenchmark,
};

await main(process.argv);

async function main(argv: readonly string[]): Promise<void> {
  const program = new Command('npm run bench:scheduler --')
    .description("Measure the scheduler with the workloads of Kubernetes' scheduler_perf")
    .argument(
      '[benchmarks...]',
      `Benchmarks to run (default: all): ${Object.keys(benchmarks).join(', ')}`,
      known(benchmarks),
    )
    .option('--workload <names>', `Comma-separated workloads: ${workloads.map(({ name }) => name).join(', ')}`, names)
    .option('--nodes <counts>', 'Comma-separated node counts (default: 500,5000)', counts)
    .option('--rounds <count>', 'Number of rounds; the median is printed (default: 3)', count)
    .option('--quick', 'Run one round at a tenth of the size, as a smoke test', false)
    .allowExcessArguments(false);
  program.parse([...argv]);
  const options = withDefaults(program.opts());
  const asked = program.args.length > 0 ? program.args : options.workload ? ['workloads'] : Object.keys(benchmarks);
  const figures: Figure[] = [];
  for (const name of asked) {
    process.stderr.write(`${name} …\n`);
    try {
      figures.push(...(await (await benchmarks[name]!())(options, (text) => process.stderr.write(`  ${text}\n`))));
    } catch (error) {
      process.stderr.write(`${name} failed: ${(error as Error).stack}\n`);
      process.exitCode = 1;
    }
  }
  process.stdout.write(
    `\n${tableOf(figures)}\n\n${availableParallelism()} × ${cpus()[0]?.model.trim()}, Node ${process.versions.node}, ${new Date().toISOString().slice(0, 10)}\n`,
  );
}

interface Given {
  readonly workload?: readonly string[];
  readonly nodes?: readonly number[];
  readonly rounds?: number;
  readonly quick: boolean;
}

function withDefaults({ workload, nodes, rounds, quick }: Given): BenchOptions {
  return {
    ...(workload && { workload }),
    nodes: nodes ?? (quick ? [500] : [500, 5_000]),
    rounds: rounds ?? (quick ? 1 : 3),
    isQuick: quick,
  };
}

function known(of: object) {
  return (name: string, before: readonly string[] = []) => {
    if (!Object.hasOwn(of, name)) throw new InvalidArgumentError(`Valid names are ${Object.keys(of).join(', ')}.`);
    return [...before, name];
  };
}

function names(text: string): readonly string[] {
  const all = text.split(',');
  const unknown = all.find((one) => !workloads.some(({ name }) => name === one));
  if (unknown !== undefined) throw new InvalidArgumentError(`Unknown workload ${unknown}.`);
  return all;
}

function counts(text: string): readonly number[] {
  return text.split(',').map(count);
}

function count(text: string): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < 1) throw new InvalidArgumentError('Expected a positive integer.');
  return value;
}
