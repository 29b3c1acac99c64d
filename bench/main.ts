/**
 * `npm run bench [-- NAME…]` measures each figure and its baseline in the same run. `--write` also puts the table into
 * the documentation, and `--beside COMMIT` compares with another build instead.
 */
import { parseArgs } from 'node:util';
import { type Figure, type Benchmark, tableOf } from './harness/report.js';
import { describeMachine, resultsPage, splitPage, writeResults } from './harness/results-page.js';

const parts: Readonly<Record<string, () => Promise<Benchmark>>> = {
  api: async () => (await import('./benchmarks/api.js')).api,
  watch: async () => (await import('./benchmarks/watch.js')).watch,
  rollout: async () => (await import('./benchmarks/rollout.js')).rollout,
  growth: async () => (await import('./benchmarks/growth.js')).growth,
  'first-apply': async () => (await import('./benchmarks/first-apply.js')).firstApply,
  workloads: async () => (await import('./benchmarks/workloads.js')).workloads,
  autoscalers: async () => (await import('./benchmarks/autoscalers.js')).autoscaling,
  docker: async () => (await import('./benchmarks/docker.js')).docker,
  memory: async () => (await import('./benchmarks/memory.js')).memory,
  network: async () => (await import('./benchmarks/network.js')).network,
  edge: async () => (await import('./benchmarks/ingress-proxy.js')).ingressProxy,
  start: async () => (await import('./benchmarks/start.js')).start,
  objects: async () => (await import('./benchmarks/objects.js')).manyObjects,
  definitions: async () => (await import('./benchmarks/definitions.js')).manyDefinitions,
  bus: async () => (await import('./benchmarks/bus.js')).bus,
  redis: async () => (await import('./benchmarks/redis.js')).redis,
  cluster: async () => (await import('./benchmarks/cluster.js')).cluster,
};

await main(process.argv.slice(2));

async function main(args: readonly string[]): Promise<void> {
  const { values, positionals: asked } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: { beside: { type: 'string' }, limit: { type: 'string' }, write: { type: 'boolean', default: false } },
  });
  if (values.beside === undefined) return runParts(asked, values.write);
  if (values.write) throw new Error('--write cannot be combined with --beside');
  const { beside } = await import('./beside/main.js');
  const { comparisons } = await import('./beside/comparisons.js');
  const options = {
    commit: values.beside,
    limitPercent: values.limit === undefined ? undefined : Number(values.limit),
  };
  if (!areKnown(asked, comparisons)) return;
  if (!(await beside(asked, options, (text) => process.stderr.write(`${text}\n`)))) process.exitCode = 1;
}

function areKnown(asked: readonly string[], known: object): boolean {
  const unknown = asked.filter((name) => !Object.hasOwn(known, name));
  if (unknown.length === 0) return true;
  process.stderr.write(`no such part: ${unknown.join(', ')}; there are ${Object.keys(known).join(', ')}\n`);
  process.exitCode = 2;
  return false;
}

async function runParts(asked: readonly string[], shouldWrite: boolean): Promise<void> {
  if (!areKnown(asked, parts)) return;
  if (shouldWrite) splitPage(resultsPage); // Fails before the run instead of after it.
  const results = new Map<string, readonly Figure[]>();
  for (const name of asked.length > 0 ? asked : Object.keys(parts)) {
    process.stderr.write(`${name} …\n`);
    const part = await parts[name]!();
    try {
      results.set(name, await part((text) => process.stderr.write(`  ${text}\n`)));
    } catch (error) {
      process.stderr.write(`${name} failed: ${(error as Error).stack}\n`);
      results.set(name, [{ name: 'the benchmark failed', value: '' }]);
      process.exitCode = 1;
    }
  }
  const machine = describeMachine();
  process.stdout.write(`\n${tableOf([...results.values()].flat())}\n\n${machine}\n`);
  if (shouldWrite) writeResults(resultsPage, { command: commandLine(asked), machine, results });
}

function commandLine(asked: readonly string[]): string {
  const settings = Object.entries(process.env).filter(([name]) => name.startsWith('BENCH_'));
  return [...settings.map(([name, value]) => `${name}=${value}`), 'npm run bench --', ...asked, '--write'].join(' ');
}
