/**
 * Mutations of how processes open and release caches (docs/concepts/protocol.md, Caches on demand), in the format of
 * mutations.ts. The host simulation must detect each.
 */
import type { Mutation } from '../mutations.js';

export const cacheMutations: readonly Mutation[] = [
  {
    name: 'caches on demand: a watch does not hold its cache',
    module: 'gateway/watch/watch.js',
    find: 'call.deps.caches.hold(cache)',
    replace: '() => {}',
  },
  {
    name: 'caches on demand: a waiting read does not hold its cache',
    module: 'runtime/views/type-caches.js',
    find: 'fresh.finally(this.#hold(open))',
    replace: 'fresh',
  },
  {
    name: 'caches on demand: a released cache still serves reads',
    module: 'runtime/views/type-caches.js',
    find: 'this.#drop(type);\n        this.#directGetsLeft.set(',
    replace: 'this.options.feeds.unfollow(type); cache.fresh = async () => {}; this.#directGetsLeft.set(',
  },
  {
    name: 'caches on demand: a get without a cache trusts a replaced store',
    module: 'runtime/views/direct-reads.js',
    find: 'if (raiseDue || storeGeneration < this.seenGeneration(type))',
    replace: 'if (false)',
  },
  {
    name: 'caches on demand: a controller does not wait for its metadata caches',
    module: 'runtime/reconcile/controller-runner.js',
    find: ', caches.metadata?.loaded(type)]',
    replace: ']',
  },
  {
    name: 'caches on demand: the metadata feed turns a delete into a put',
    module: 'runtime/views/metadata-feed.js',
    find: "isDelete ? 'delete' : 'put'",
    replace: "'put'",
  },
  {
    name: 'caches on demand: gathered commits are not sent when the time is over',
    module: 'runtime/host/group-commit.js',
    find: 'this.#gathering = undefined;',
    replace: '',
  },
];
