/**
 * Mutations of how readers follow the store (docs/concepts/protocol.md, Changes), in the format of mutations.ts. The
 * host simulation must detect each.
 */
import type { Mutation } from '../mutations.js';

const feed = 'runtime/views/change-feed.js';

export const feedMutations: readonly Mutation[] = [
  {
    name: 'changes of a generation that has ended are taken',
    module: feed,
    find: 'return storeGeneration === this.#seenGeneration;',
    replace: 'return true;',
  },
  {
    name: 'a cache that holds what is lost is kept',
    module: feed,
    find: 'if (cache.adoptGenerations(generations, current))',
    replace: 'cache.adoptGenerations(generations, current);\n if (true)',
  },
  {
    name: 'what is held of a generation that has ended is kept',
    module: feed,
    find: 'this.#knownRevision = 0;\n            this.#buffer.clear();',
    replace: 'this.#knownRevision = 0;',
  },
  {
    name: 'a log that is read from the past of the store is believed',
    module: feed,
    find: 'if (isStale)\n                throw this.#staleStoreError();',
    replace: '',
  },
  {
    name: 'the newest revision of a store that has not been raised is believed',
    module: feed,
    find: 'if (raiseDue)\n            throw this.#requestGenerationBump();',
    replace: '',
  },
  {
    name: 'a consistent read believes a read of the newest revision that was sent before it',
    module: 'runtime/views/newest-reader.js',
    find: 'read?.send();',
    replace:
      'if (read && !read.isSent) { read.isSent = true; this.#collecting = read; const over = () => { if (this.#collecting === read) this.#collecting = undefined; }; read.answer.then(over, over); read.send(); }',
  },
  {
    name: 'the newest revision of all is told from memory',
    module: 'runtime/host/head-publisher.js',
    find: 'const newest = await this.dependencies.store.newest(types);',
    replace:
      'const newest = await ((this.memory ??= new Map()).get(types.join()) ?? this.dependencies.store.newest(types)); this.memory.set(types.join(), newest);',
  },
  {
    name: 'who has claimed a shard tells nothing',
    module: 'runtime/host/start-host.js',
    find: 'void heads.publishNow([type]);',
    replace: ';',
  },
  {
    name: 'a hole that others do not fill in time is left',
    module: feed,
    find: 'else\n            this.#catchUpInBackground();',
    replace: '',
  },
  {
    name: 'a generation that is not on record is taken for one that was kept',
    module: 'runtime/views/lineage.js',
    find: 'if (!onRecord)\n        return false;',
    replace: '',
  },
  {
    name: 'who watches is not told that what it has seen is lost',
    module: 'gateway/watch/watch-hub.js',
    find: 'if (!this.cache.isKnown(watcher.storeGeneration, watcher.revision))\n                    this.#expire(watcher);',
    replace: 'if (false)\n ;',
  },
  {
    name: 'a controller begins with the views that its process happens to have',
    module: 'runtime/reconcile/fresh-views.js',
    find: 'await view.fresh();',
    replace: '',
  },
  {
    name: 'a key runs again before its own writes are seen',
    module: 'runtime/reconcile/controller-runner.js',
    find: 'await this.#ownWritesVisible(key);',
    replace: '',
  },
  {
    name: 'a type is loaded without the log since the load began',
    module: 'runtime/views/type-load.js',
    find: 'if (!(await this.#followLog(before.storeGeneration)))\n            return undefined;',
    replace: '',
  },
  {
    name: 'a slow watch is given a bookmark for what it has not seen',
    module: 'gateway/watch/watch-hub.js',
    find: 'if (isLocal && !watcher.isClosed)',
    replace: 'if (!watcher.isClosed)',
  },
  {
    name: 'a log that a watch reads from the past of the store is believed',
    module: 'runtime/views/type-cache.js',
    find: 'if (!this.isOfHistory(entry, storeGeneration))',
    replace: 'if (false)',
  },
  {
    name: 'a list that is continued shows what an object was last, not what it was first',
    module: 'runtime/views/past-lists.js',
    find: 'if (this.states.has(key))\n            return;',
    replace: '',
  },
  {
    name: 'a watch goes on with what it has seen, without a look whether that is lost',
    module: 'gateway/watch/watch.js',
    find: 'if (!this.#cache.isKnown(watcher.storeGeneration, watcher.revision))\n                return this.#fail(this.#tooOld());',
    replace: '',
  },
];
