/** Mutations of the ownership rules, in the format of mutations.ts. The host simulation must detect each. */
import type { Mutation } from '../mutations.js';

export const hostMutations: readonly Mutation[] = [
  {
    name: 'a host keeps a shard after a commit with an unknown outcome',
    module: 'runtime/host/resource-host.js',
    find: "this.#giveUpShard(shard, 'unknown');",
    replace: '',
  },
  {
    name: 'a retried ask is not checked against the committed asks',
    module: 'runtime/host/resource-host.js',
    find: 'const revision = shard.records.committed(ask.id);',
    replace: 'const revision = undefined;',
  },
  {
    name: 'a new owner responds before it has loaded the committed asks',
    module: 'runtime/host/resource-shards.js',
    find: 'await store.asks(type, slots)',
    replace: '[]',
  },
  {
    name: 'a retry does not join its in-flight ask',
    module: 'runtime/host/resource-host.js',
    find: 'const answer = shard.records.answer(ask.id);',
    replace: 'const answer = undefined;',
  },
  {
    name: 'ask IDs are not committed',
    module: 'runtime/host/live-resource-context.js',
    find: "askId: write.kind === 'check' || !ask.id ? undefined : ask.id,",
    replace: 'askId: undefined,',
  },
  {
    name: 'a duplicate of a rejected ask is evaluated again',
    module: 'runtime/host/resource-host.js',
    find: 'return rejection && Promise.reject(rejection);',
    replace: 'return undefined;',
  },
  {
    name: 'a commit whose response was lost is reported as failed',
    module: 'runtime/host/resource-host.js',
    find: 'new AnswerLostError(`${ask.address}: the store did not respond`)',
    replace: "new ServiceUnavailableError('the store did not respond')",
  },
  {
    name: 'an ask whose response was lost is reported as not applied',
    module: 'runtime/actor/bus-directory.js',
    find: 'this.#isUncertain ||= isLost;',
    replace: '',
  },
  {
    name: 'responses without a write skip the fence check',
    module: 'runtime/host/live-resource-context.js',
    find: "await this.#commit({ kind: 'check' }, undefined);",
    replace: '',
  },
  {
    name: 'stale state is not reloaded',
    module: 'runtime/host/resource-host.js',
    find: '!(error instanceof StaleStateError) || ',
    replace: '',
  },
  {
    name: 'commits compare the epoch only',
    module: 'runtime/snapshots/claims.js',
    find: 'return a.epoch === b.epoch && a.storeGeneration === b.storeGeneration && a.incarnation === b.incarnation;',
    replace: 'return a.epoch === b.epoch;',
  },
  {
    name: 'a repeated claim of a shard keeps its epoch',
    module: 'runtime/snapshots/claims.js',
    find: '?.token.epoch ?? 0) + 1;',
    replace: '?.token.epoch ?? 1);',
  },
  {
    name: 'a claim does not check that the token is unchanged',
    module: 'runtime/snapshots/claims.js',
    find: 'if (seen && !sameToken(seen.get(slot), this.owner(slot)))\n                continue;',
    replace: '',
  },
  {
    name: 'a generation bump keeps the generation',
    module: 'runtime/snapshots/type-ledger.js',
    find: 'this.storeGeneration = Math.max(Math.max(this.storeGeneration, seenGeneration) + 1, minutes);',
    replace: 'this.storeGeneration = Math.max(this.storeGeneration, seenGeneration);',
  },
  {
    name: 'a generation bump keeps the claims',
    module: 'runtime/snapshots/type-ledger.js',
    find: 'this.claims.invalidateAll();',
    replace: '',
  },
  {
    name: 'the generation is not bumped after the store restarts',
    module: 'runtime/shards/shard-claims.js',
    find: 'await store.bumpGeneration(types, membership.seenGeneration);',
    replace: '',
  },
  {
    name: 'an expired lease is treated as valid',
    module: 'runtime/shards/shard-claims.js',
    find: 'return token === undefined || leaseExpired || token.incarnation === incarnation;',
    replace: 'return token === undefined || token.incarnation === incarnation;',
  },
  {
    name: 'a claim whose response was lost is not retried',
    module: 'runtime/shards/shard-claims.js',
    find: 'return token === undefined || leaseExpired || token.incarnation === incarnation;',
    replace: 'return token === undefined || leaseExpired;',
  },
  {
    name: 'an owner does not hand shards to a higher-ranked host',
    module: 'runtime/shards/shard-handovers.js',
    find: 'await this.#release(due);',
    replace: '',
  },
  {
    name: 'a release whose response was lost is not retried',
    module: 'runtime/shards/shard-handovers.js',
    find: 'await this.#releaseAgain(due);',
    replace: '',
  },
  {
    name: 'the ownership of idle shards is never verified',
    module: 'runtime/shards/shard-claims.js',
    find: 'await this.#verify();',
    replace: '',
  },
  {
    name: 'an expired lease drops no shards',
    module: 'runtime/shards/shard-claims.js',
    find: "membership.onLeaseLost(() => shards.markAllLost('lease'));",
    replace: '',
  },
  {
    name: 'gaps between changes are not filled from the log',
    module: 'runtime/views/change-feed.js',
    find: 'if (this.#isBehind)\n            this.#scheduleGapCheck();',
    replace: '',
  },
  {
    name: 'the newest revisions are never published',
    module: 'runtime/host/head-publisher.js',
    find: 'this.dependencies.bus.publish(headsSubject, { heads });',
    replace: '',
  },
];
