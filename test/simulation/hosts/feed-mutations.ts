/**
 * Mutations of how readers follow the store (docs/concepts/protocol.md, Changes), in the format of mutations.ts. The
 * host simulation must detect each.
 */
import type { Mutation } from '../mutations.js';

const feed = 'runtime/views/change-feed.js';

export const feedMutations: readonly Mutation[] = [
  {
    name: 'changes of an earlier generation are applied',
    module: feed,
    find: 'return storeGeneration === this.#seenGeneration;',
    replace: 'return true;',
  },
  {
    name: 'a cache that holds lost writes is kept',
    module: feed,
    find: 'if (cache.adoptGenerations(generations, current))',
    replace: 'cache.adoptGenerations(generations, current);\n if (true)',
  },
  {
    name: 'buffered changes of an earlier generation are kept',
    module: feed,
    find: 'this.#knownRevision = 0;\n            this.#buffer.clear();',
    replace: 'this.#knownRevision = 0;',
  },
  {
    name: 'a cache trusts the log of a store that has lost writes',
    module: feed,
    find: 'if (isStale)\n                throw this.#staleStoreError();',
    replace: '',
  },
  {
    name: 'the newest revision is trusted before a pending generation bump',
    module: feed,
    find: 'if (raiseDue)\n            throw this.#requestGenerationBump();',
    replace: '',
  },
  {
    name: 'a consistent read reuses an earlier read of the newest revision',
    module: 'runtime/views/newest-reader.js',
    find: 'read?.send();',
    replace:
      'if (read && !read.isSent) { read.isSent = true; this.#collecting = read; const over = () => { if (this.#collecting === read) this.#collecting = undefined; }; read.answer.then(over, over); read.send(); }',
  },
  {
    name: 'the newest revisions are published from memory',
    module: 'runtime/host/head-publisher.js',
    find: 'const newest = await this.dependencies.store.newest(types);',
    replace:
      'const newest = await ((this.memory ??= new Map()).get(types.join()) ?? this.dependencies.store.newest(types)); this.memory.set(types.join(), newest);',
  },
  {
    name: 'a new shard owner does not publish the newest revision',
    module: 'runtime/host/start-host.js',
    find: 'void heads.publishNow([type]);',
    replace: ';',
  },
  {
    name: 'a gap that other hosts do not fill in time stays open',
    module: feed,
    find: 'this.#gapWait.giveUp(this.cache.revision + 1);',
    replace: 'return;',
  },
  {
    name: 'an unrecorded generation is treated as intact',
    module: 'runtime/views/lineage.js',
    find: 'if (!onRecord)\n        return false;',
    replace: '',
  },
  {
    name: 'watchers are not notified that writes they saw were lost',
    module: 'gateway/watch/watch-hub.js',
    find: 'if (!this.cache.isKnown(watcher.storeGeneration, watcher.revision))\n                this.#expire(watcher);',
    replace: 'if (false)\n ;',
  },
  {
    name: 'a controller starts with stale views',
    module: 'runtime/reconcile/fresh-views.js',
    find: 'await view.fresh();',
    replace: '',
  },
  {
    name: 'a key is reconciled again before its own writes are visible',
    module: 'runtime/reconcile/controller-runner.js',
    find: 'await this.#ownWritesVisible(key);',
    replace: '',
  },
  {
    name: 'a load skips the changes that were committed during it',
    module: 'runtime/views/type-load.js',
    find: 'if (!(await this.#followLog(before.storeGeneration)))\n            return undefined;',
    replace: '',
  },
  {
    name: 'a slow watch gets a bookmark for events that it has not received',
    module: 'gateway/watch/watch-hub.js',
    find: 'if (isLocal && !watcher.isClosed)',
    replace: 'if (!watcher.isClosed)',
  },
  {
    name: 'a watch trusts the log of a store that has lost writes',
    module: 'runtime/views/type-cache.js',
    find: 'if (!this.isOfHistory(entry, storeGeneration))',
    replace: 'if (false)',
  },
  {
    name: 'a continued list shows the latest state of an object instead of the original one',
    module: 'runtime/views/past-lists.js',
    find: 'if (this.states.has(key))\n            return;',
    replace: '',
  },
  {
    name: 'a watch resumes without checking for lost writes',
    module: 'gateway/watch/watch.js',
    find: 'return this.#cache.isKnown(this.#watcher.storeGeneration, this.#watcher.revision);',
    replace: 'return true;',
  },
  {
    name: 'a watch resumes although reading the log revealed lost writes',
    module: 'gateway/watch/watch.js',
    find: '!changes || !this.#isInHistory()',
    replace: '!changes',
  },
];
