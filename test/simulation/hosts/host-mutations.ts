/** Mutations of the ownership rules, in the format of mutations.ts. The host simulation must detect each. */
import type { Mutation } from '../mutations.js';

export const hostMutations: readonly Mutation[] = [
  {
    name: 'an unknown outcome does not end the ownership',
    module: 'runtime/host/resource-host.js',
    find: "this.#giveUpShard(shard, 'unknown');",
    replace: '',
  },
  {
    name: 'a repeat after an unknown outcome is done anew, without a look at the record of asks',
    module: 'runtime/host/resource-host.js',
    find: 'const revision = shard.records.committed(ask.id);',
    replace: 'const revision = undefined;',
  },
  {
    name: 'a new owner answers before it has read the record of asks',
    module: 'runtime/host/resource-shards.js',
    find: 'await store.asks(type, slots)',
    replace: '[]',
  },
  {
    name: 'asks under way are not joined by their repeats',
    module: 'runtime/host/resource-host.js',
    find: 'const answer = shard.records.answer(ask.id);',
    replace: 'const answer = undefined;',
  },
  {
    name: 'the ids of asks are not committed',
    module: 'runtime/host/live-resource-context.js',
    find: "askId: write.kind === 'check' || !ask.id ? undefined : ask.id,",
    replace: 'askId: undefined,',
  },
  {
    name: 'a refused ask may be judged anew when a copy of it comes',
    module: 'runtime/host/resource-host.js',
    find: 'return rejection && Promise.reject(rejection);',
    replace: 'return undefined;',
  },
  {
    name: 'a commit whose answer was lost is told as failed',
    module: 'runtime/host/resource-host.js',
    find: 'new AnswerLostError(`${ask.address}: the store did not respond`)',
    replace: "new ServiceUnavailableError('the store did not respond')",
  },
  {
    name: 'an answer that the pause of its host has overtaken is told as not begun',
    module: 'runtime/actor/bus-directory.js',
    find: 'this.#isUncertain ||= isLost;',
    replace: '',
  },
  {
    name: 'answers that write nothing pass no fence',
    module: 'runtime/host/live-resource-context.js',
    find: "await this.#commit({ kind: 'check' }, undefined);",
    replace: '',
  },
  {
    name: 'a state that turned out stale is not read anew',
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
    name: 'a claim of a shard whose answer was lost keeps its epoch',
    module: 'runtime/snapshots/claims.js',
    find: '?.token.epoch ?? 0) + 1;',
    replace: '?.token.epoch ?? 1);',
  },
  {
    name: 'a claim does not look whether the token is still the one that was seen',
    module: 'runtime/snapshots/claims.js',
    find: 'if (seen && !sameToken(seen.get(slot), this.owner(slot)))\n                continue;',
    replace: '',
  },
  {
    name: 'a raise keeps the generation',
    module: 'runtime/snapshots/type-ledger.js',
    find: 'this.storeGeneration = Math.max(Math.max(this.storeGeneration, seenGeneration) + 1, minutes);',
    replace: 'this.storeGeneration = Math.max(this.storeGeneration, seenGeneration);',
  },
  {
    name: 'a raise leaves the claims as they were',
    module: 'runtime/snapshots/type-ledger.js',
    find: 'this.claims.invalidateAll();',
    replace: '',
  },
  {
    name: 'nobody raises the generation of another store process',
    module: 'runtime/shards/shard-claims.js',
    find: 'await store.bumpGeneration(types, membership.seenGeneration);',
    replace: '',
  },
  {
    name: 'an ended lease is taken for a living one',
    module: 'runtime/shards/shard-claims.js',
    find: 'return token === undefined || leaseExpired || token.incarnation === incarnation;',
    replace: 'return token === undefined || token.incarnation === incarnation;',
  },
  {
    name: 'a claim whose answer was lost is not made again',
    module: 'runtime/shards/shard-claims.js',
    find: 'return token === undefined || leaseExpired || token.incarnation === incarnation;',
    replace: 'return token === undefined || leaseExpired;',
  },
  {
    name: 'an owner that ranks second gives nothing back',
    module: 'runtime/shards/shard-handovers.js',
    find: 'await this.#release(due);',
    replace: '',
  },
  {
    name: 'a release whose answer was lost is not made again',
    module: 'runtime/shards/shard-handovers.js',
    find: 'await this.#releaseAgain(due);',
    replace: '',
  },
  {
    name: 'nobody looks whether an idle shard is still recorded as its own',
    module: 'runtime/shards/shard-claims.js',
    find: 'await this.#verify();',
    replace: '',
  },
  {
    name: 'an ended lease drops no shards',
    module: 'runtime/shards/shard-claims.js',
    find: "membership.onLeaseLost(() => shards.markAllLost('lease'));",
    replace: '',
  },
  {
    name: 'holes between changes are not filled from the log',
    module: 'runtime/views/change-feed.js',
    find: 'if (this.#isBehind)\n            this.#scheduleGapCheck();',
    replace: '',
  },
  {
    name: 'nobody tells the newest revisions',
    module: 'runtime/host/head-publisher.js',
    find: 'this.dependencies.bus.publish(headsSubject, { heads });',
    replace: '',
  },
];
