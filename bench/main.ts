/** `npm run bench [-- PART…]`: each figure beside a bare limit that was measured in the same run, or with `--beside COMMIT` beside another build. */
import { availableParallelism, cpus } from 'node:os';
import { parseArgs } from 'node:util';
import { type Figure, type Part, tableOf } from './harness/report.js';

const parts: Readonly<Record<string, () => Promise<Part>>> = {
  api: async () => (await import('./parts/api.js')).api,
  watch: async () => (await import('./parts/watch.js')).watch,
  rollout: async () => (await import('./parts/rollout.js')).rollout,
  growth: async () => (await import('./parts/growth.js')).growth,
  'first-apply': async () => (await import('./parts/first-apply.js')).firstApply,
  workloads: async () => (await import('./parts/workloads.js')).workloads,
  autoscalers: async () => (await import('./parts/autoscalers.js')).autoscaling,
  docker: async () => (await import('./parts/docker.js')).docker,
  memory: async () => (await import('./parts/memory.js')).memory,
  network: async () => (await import('./parts/network.js')).network,
  edge: async () => (await import('./parts/edge.js')).edge,
  start: async () => (await import('./parts/start.js')).start,
  objects: async () => (await import('./parts/objects.js')).manyObjects,
  definitions: async () => (await import('./parts/definitions.js')).manyDefinitions,
  bus: async () => (await import('./parts/bus.js')).bus,
  redis: async () => (await import('./parts/redis.js')).redis,
  cluster: async () => (await import('./parts/cluster.js')).cluster,
};

await main(process.argv.slice(2));

async function main(args: readonly string[]): Promise<void> {
  const { values, positionals: asked } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: { beside: { type: 'string' }, limit: { type: 'string' } },
  });
  if (values.beside === undefined) return besideBareLimits(asked);
  const { beside } = await import('./beside/main.js');
  const { besideParts } = await import('./beside/parts.js');
  const options = {
    commit: values.beside,
    limitPercent: values.limit === undefined ? undefined : Number(values.limit),
  };
  if (!areKnown(asked, besideParts)) return;
  if (!(await beside(asked, options, (text) => process.stderr.write(`${text}\n`)))) process.exitCode = 1;
}

function areKnown(asked: readonly string[], known: object): boolean {
  const unknown = asked.filter((name) => !Object.hasOwn(known, name));
  if (unknown.length === 0) return true;
  process.stderr.write(`no such part: ${unknown.join(', ')}; there are ${Object.keys(known).join(', ')}\n`);
  process.exitCode = 2;
  return false;
}

async function besideBareLimits(asked: readonly string[]): Promise<void> {
  if (!areKnown(asked, parts)) return;
  const figures: Figure[] = [];
  for (const name of asked.length > 0 ? asked : Object.keys(parts)) {
    process.stderr.write(`${name} …\n`);
    const part = await parts[name]!();
    try {
      figures.push(...(await part((text) => process.stderr.write(`  ${text}\n`))));
    } catch (error) {
      process.stderr.write(`${name} failed: ${(error as Error).stack}\n`);
      process.exitCode = 1;
    }
  }
  process.stdout.write(
    `\n${tableOf(figures)}\n\n${availableParallelism()} × ${cpus()[0]?.model.trim()}, Node ${process.versions.node}, ${new Date().toISOString().slice(0, 10)}\n`,
  );
}
