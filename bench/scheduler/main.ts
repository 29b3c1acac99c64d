/** `npm run bench:scheduler`: scheduler_perf's workloads by name, and what limits them. */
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
  const program = new Command('bench:scheduler')
    .argument('[benchmarks...]', `of ${Object.keys(benchmarks).join(', ')}; all where none is named`, known(benchmarks))
    .option(
      '--workload <names>',
      `of scheduler_perf, by commas: ${workloads.map(({ name }) => name).join(', ')}`,
      names,
    )
    .option('--nodes <counts>', 'by commas', counts)
    .option('--rounds <count>', 'the middle one is printed', count)
    .option('--quick', 'one round of a tenth: whether it works, not how fast', false)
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
    if (!Object.hasOwn(of, name)) throw new InvalidArgumentError(`There are ${Object.keys(of).join(', ')}.`);
    return [...before, name];
  };
}

function names(text: string): readonly string[] {
  const all = text.split(',');
  const unknown = all.find((one) => !workloads.some(({ name }) => name === one));
  if (unknown !== undefined) throw new InvalidArgumentError(`There is no workload ${unknown}.`);
  return all;
}

function counts(text: string): readonly number[] {
  return text.split(',').map(count);
}

function count(text: string): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < 1) throw new InvalidArgumentError('It is a whole number from 1.');
  return value;
}
