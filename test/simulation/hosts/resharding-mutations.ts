/** Mutations of the rules for changing a type's shard count. The host simulation must detect each. */
import type { Mutation } from '../mutations.js';

export const reshardingMutations: readonly Mutation[] = [
  {
    name: 'resharding does not fence the earlier owners',
    module: 'runtime/shards/resharding.js',
    find: 'await store.claim(type, ALL_SLOTS, token.incarnation)',
    replace: 'new Set(ALL_SLOTS)',
  },
  {
    name: 'claims are served while a type is being resharded',
    module: 'runtime/shards/resharding.js',
    find: '=== division;',
    replace: "!== 'any';",
  },
  {
    name: 'a shard accepts a request that was addressed under another shard count',
    module: 'runtime/host/resource-host.js',
    find: '|| isElsewhere ||',
    replace: '||',
  },
  {
    name: 'a host keeps its shards when their count changes',
    module: 'runtime/shards/shard-count-changes.js',
    find: 'this.#served.get(type) !== placement.divisionOf(type)',
    replace: 'false',
  },
  {
    name: 'after resharding, committed asks are looked up by their earlier slot',
    module: 'runtime/host/resource-shards.js',
    find: 'slotOf?.(key) ?? slot',
    replace: 'slot',
  },
];
