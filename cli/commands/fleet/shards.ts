/** `troupe shards`: lists and sets shard counts. The hosts apply a new count themselves (runtime/shards/resharding.ts). */
import { type StoreOptions, storeAccess, withFormat } from '../../../fleet/store/store-access.js';
import { findType } from '../../../fleet/store/type-name.js';
import {
  byNameFlag,
  CONTROLLERS,
  DEFAULT_CONTROLLER_SHARDS,
  isShardCount,
  NAMESPACE_TYPES,
  ShardLayout,
} from '../../../runtime/shards/shard-layout.js';
import type { ClusterFormat } from '../../../runtime/snapshots/redis/cluster-format.js';
import { storedKinds } from '../../../schemas/kind-registry.js';
import { assertFormatMigrated } from '../../../migrations/steps/storage-format.js';
import { commandLine } from '../../../server/process/command-line.js';
import { columnsOf } from '../../../server/process/table.js';

type DividedBy = 'namespace' | 'name';

interface ShardCount {
  readonly name: string;
  readonly shards: number;
  readonly default: number;
  readonly by: DividedBy;
}

const PLACEMENT_NOTE =
  'Types that are divided by namespace are placed with the shards of `controllers`, whose count limits how many hosts they use.\n';

export async function listShards(options: StoreOptions & { readonly output?: string }): Promise<string> {
  const counts = await withFormat(storeAccess(options), readCounts);
  if (options.output) return `${JSON.stringify(counts, undefined, 2)}\n`;
  const rows = counts.map((count) => [count.name, String(count.shards), String(count.default), count.by]);
  return `${columnsOf([['NAME', 'SHARDS', 'DEFAULT', 'BY'], ...rows]).join('\n')}\n`;
}

export async function setShards(
  given: string,
  text: string,
  options: StoreOptions & { readonly by?: DividedBy },
): Promise<string> {
  const count = /^\d+$/.test(text) ? Number(text) : 0;
  if (!isShardCount(count))
    throw new Error(`${JSON.stringify(text)} is not a valid shard count: use 1, 2, 4, 8, 16, 32 or 64`);
  return withFormat(storeAccess(options), async (store) => {
    const all = await readCounts(store);
    const names = all.map((known) => known.name);
    const name = findType(given, names) ?? given;
    const before = all.find((known) => known.name === name);
    if (!before)
      throw new Error(`the cluster has no type ${JSON.stringify(name)}: \`${commandLine('shards')}\` lists the names`);
    const { by = before.by } = options;
    if (by !== before.by && !NAMESPACE_TYPES.has(name))
      throw new Error(`${name} can only be divided by ${before.by}: omit --by`);
    const hasChoice = NAMESPACE_TYPES.has(name);
    const counts = new Map([[name, count]]);
    if (options.by && hasChoice) counts.set(byNameFlag(name), by === 'name' ? 1 : 0);
    const after = new ShardLayout(new Map([...(await store.shardCounts()), ...counts]));
    // The default of a type that is divided by namespace follows the controllers' count. A stored 0 selects it.
    if (hasChoice && count === after.defaultSlotsOf(name)) counts.set(name, 0);
    await store.setShardCounts(counts);
    if (before.shards === count && by === before.by) return `The shard count of ${name} is already ${count}.\n`;
    const change =
      by === before.by ? `${before.shards} to ${count}` : `${before.shards} by ${before.by} to ${count} by ${by}`;
    const note = by === 'namespace' ? PLACEMENT_NOTE : '';
    return `Changed the shard count of ${name} from ${change}. The hosts apply it within a few seconds.\n${note}${describeMisplaced(after)}`;
  });
}

function describeMisplaced(layout: ShardLayout): string {
  const { controllerShards } = layout;
  const types = [...NAMESPACE_TYPES].filter(
    (type) => layout.isByNamespace(type) && layout.slotsOf(type) < controllerShards,
  );
  return types.length > 0
    ? `Warning: ${types.join(', ')} have fewer shards than \`controllers\`, which slows rollouts: set at least ${controllerShards}.\n`
    : '';
}

async function readCounts(store: ClusterFormat): Promise<readonly ShardCount[]> {
  const [format, types, set] = await Promise.all([store.inUse(), store.types(), store.shardCounts()]);
  assertFormatMigrated(format, commandLine('upgrade', ['finish']));
  // Custom types have an API group. The types of actors and controllers have none.
  const resources = new Set([...storedKinds.map(({ type }) => type), ...types.filter((type) => type.includes('.'))]);
  const layout = new ShardLayout(set);
  return [
    { name: CONTROLLERS, shards: layout.controllerShards, default: DEFAULT_CONTROLLER_SHARDS, by: 'namespace' },
    ...[...resources].sort().map(
      (name): ShardCount => ({
        name,
        shards: layout.slotsOf(name),
        default: layout.defaultSlotsOf(name),
        by: layout.isByNamespace(name) ? 'namespace' : 'name',
      }),
    ),
  ];
}
