import test from 'ava';
import { UnservedTypeError } from '../../../../runtime/kinds/unserved-type-error.js';
import { StoreUnavailableError } from '../../../../runtime/snapshots/snapshot-store.js';
import { TypeCaches } from '../../../../runtime/views/type-caches.js';
import { kindByType } from '../../../../schemas/kind-registry.js';
import { settle } from '../../../harness/stage/manual-clock.js';
import { FeedStage, Reader, TYPE } from './feed-stage.js';

for (const outcome of ['finishes', 'fails'])
  test(`a recreated type keeps its cache and its feed when an earlier load ${outcome}`, async (t) => {
    const stage = new FeedStage();
    const writer = await stage.writer();
    const { feeds } = new Reader(stage, 0.5);
    let definition = kindByType(TYPE);
    const options = { soleWriter: false, feeds, waitsForStore: true };
    const caches = new TypeCaches(() => definition, stage.store, stage.clock, options);
    const gate = Promise.withResolvers<void>();
    const follow = feeds.follow.bind(feeds);
    feeds.follow = (cache) => {
      feeds.follow = follow;
      const load = cache.load.bind(cache);
      cache.load = () => gate.promise.then(() => load());
      return follow(cache);
    };
    const earlier = t.throwsAsync(caches.of(TYPE), { instanceOf: UnservedTypeError });
    await settle();
    definition = undefined;
    caches.handleRedefinition(TYPE);
    definition = kindByType(TYPE);
    const recreated = await caches.of(TYPE);
    if (outcome === 'finishes') gate.resolve();
    else gate.reject(new StoreUnavailableError('away'));
    await settle();
    await stage.clock.advance(1_000);
    await earlier;
    await writer.put('a');
    await settle();
    t.is(caches.loaded(TYPE), recreated);
    t.is(recreated.size, 1);
  });
