/** `troupe shards`: lists and sets shard counts. The hosts apply a new count themselves (runtime/shards/resharding.ts). */
import { type StoreOptions, storeAccess, withFormat } from '../../../fleet/store/store-access.js';
import { CONTROLLERS, DEFAULT_CONTROLLER_SHARDS, isShardCount } from '../../../runtime/shards/shard-layout.js';
import type { ClusterFormat } from '../../../runtime/snapshots/redis/cluster-format.js';
import { slotsOf } from '../../../runtime/snapshots/slots.js';
import { storedKinds } from '../../../schemas/kind-registry.js';
import { SCALE_OUT_FORMAT } from '../../../schemas/release.js';
import { commandLine } from '../../../server/process/command-line.js';
import { columnsOf } from '../../output/table.js';

interface ShardCount {
  readonly name: string;
  readonly shards: number;
  readonly default: number;
}

export async function listShards(options: StoreOptions & { readonly output?: string }): Promise<string> {
  const counts = await withFormat(storeAccess(options), readCounts);
  if (options.output) return `${JSON.stringify(counts, undefined, 2)}\n`;
  const rows = counts.map((count) => [count.name, String(count.shards), String(count.default)]);
  return `${columnsOf([['NAME', 'SHARDS', 'DEFAULT'], ...rows]).join('\n')}\n`;
}

export async function setShards(name: string, text: string, options: StoreOptions): Promise<string> {
  const count = /^\d+$/.test(text) ? Number(text) : 0;
  if (!isShardCount(count))
    throw new Error(`${JSON.stringify(text)} is not a valid shard count: use 1, 2, 4, 8, 16, 32 or 64`);
  return withFormat(storeAccess(options), async (store) => {
    const format = await store.inUse();
    if (format < SCALE_OUT_FORMAT)
      throw new Error(
        `shard counts are fixed in storage format ${format}: run \`${commandLine('upgrade', ['finish'])}\` first`,
      );
    const before = (await readCounts(store)).find((known) => known.name === name);
    if (!before)
      throw new Error(`the cluster has no type ${JSON.stringify(name)}: \`${commandLine('shards')}\` lists the names`);
    if (before.shards === count) return `The shard count of ${name} is already ${count}.\n`;
    await store.setShardCount(name, count);
    return `Changed the shard count of ${name} from ${before.shards} to ${count}. The hosts apply it within a few seconds.\n`;
  });
}

async function readCounts(store: ClusterFormat): Promise<readonly ShardCount[]> {
  const [format, types, set] = await Promise.all([store.inUse(), store.types(), store.shardCounts()]);
  // Custom types have an API group. The types of actors and controllers have none.
  const resources = new Set([...storedKinds.map(({ type }) => type), ...types.filter((type) => type.includes('.'))]);
  const defaults = [
    [CONTROLLERS, format < SCALE_OUT_FORMAT ? 1 : DEFAULT_CONTROLLER_SHARDS] as const,
    ...[...resources].sort().map((type) => [type, slotsOf(type)] as const),
  ];
  return defaults.map(([name, count]) => ({ name, shards: set.get(name) ?? count, default: count }));
}
