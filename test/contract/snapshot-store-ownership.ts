/** The contract for tokens, claims, generations, and what survives a restart. */
import assert from 'node:assert/strict';
import type { StorePromise } from './snapshot-store.js';
import {
  bytes,
  checkOnly,
  commitOne,
  loadAll,
  logAfter,
  marker,
  newestRevision,
  owned,
  put,
  revisionOf,
  TYPE,
  text,
} from './store-entries.js';

export const OWNERSHIP_PROMISES: readonly StorePromise[] = [
  {
    title: "a commit's token must match the recorded epoch, incarnation and generation exactly",
    async holds({ store, incarnation }) {
      const first = await owned(store, incarnation);
      const token = await owned(store, incarnation);
      assert.equal(token.epoch, first.epoch + 1);
      const wrong = [
        first,
        { ...token, epoch: token.epoch + 1 },
        { ...token, incarnation: 'another-life' },
        { ...token, storeGeneration: token.storeGeneration + 1 },
      ];
      for (const other of wrong) assert.deepEqual(await commitOne(store, put(other, 'a', 0)), { kind: 'not-owner' });
      assert.equal((await commitOne(store, put(token, 'a', 0, 'a', { slot: 1 }))).kind, 'not-owner');
      assert.equal(await store.get(TYPE, 'a'), undefined);
      await revisionOf(store, put(token, 'a', 0));
    },
  },
  {
    title: 'a claim is granted only if the recorded token is still the one that the claimant observed',
    async holds({ store, incarnation }) {
      const mine = await owned(store, incarnation);
      const stale = await store.claim(
        TYPE,
        [0, 1],
        'other',
        new Map([
          [0, undefined],
          [1, undefined],
        ]),
      );
      assert.deepEqual([...stale.keys()], [1]);
      assert.deepEqual((await store.owner(TYPE, 0)).token, mine);
      const granted = await store.claim(TYPE, [0], 'other', new Map([[0, mine]]));
      assert.deepEqual(granted.get(0), { storeGeneration: 0, epoch: mine.epoch + 1, incarnation: 'other' });
      assert.equal((await commitOne(store, put(mine, 'a', 0))).kind, 'not-owner');
    },
  },
  {
    title: 'a released shard has no owner, its token is invalid, and its epoch keeps increasing',
    async holds({ store, incarnation }) {
      const token = await owned(store, incarnation);
      await store.release(TYPE, [0], 'somebody-else');
      assert.deepEqual((await store.owner(TYPE, 0)).token, token);
      await store.release(TYPE, [0], incarnation);
      assert.equal((await store.owner(TYPE, 0)).token, undefined);
      assert.equal((await commitOne(store, put(token, 'a', 0))).kind, 'not-owner');
      assert.equal((await owned(store, incarnation)).epoch, token.epoch + 1);
    },
  },
  {
    title: 'an unclaimed type has no owner and accepts no commit',
    async holds({ store, incarnation }) {
      const token = await owned(store, incarnation);
      assert.equal((await store.owner('widgets', 0)).token, undefined);
      assert.deepEqual(await commitOne(store, put(token, 'a', 0), 'widgets'), { kind: 'not-owner' });
      assert.deepEqual(await store.types(), [TYPE]);
    },
  },
  {
    title: 'hundreds of shards are claimed at once, each with its own token',
    async holds({ store, incarnation }) {
      const slots = Array.from({ length: 256 }, (_, slot) => slot);
      const tokens = await store.claim(TYPE, slots, incarnation);
      assert.equal(tokens.size, 256);
      const entry = put(tokens.get(255) ?? assert.fail(), 'a', 0, 'a', { slot: 255 });
      await revisionOf(store, entry);
      assert.deepEqual(await loadAll(store, [0, 1]), []);
      assert.deepEqual(
        (await loadAll(store, [255])).map(({ slot }) => slot),
        [255],
      );
    },
  },
  {
    title: 'acknowledged objects, log entries and records survive a restart',
    async holds(stage) {
      const { store, incarnation } = stage;
      const token = await owned(store, incarnation);
      for (let i = 0; i < 20; i++) await revisionOf(store, put(token, `k${i}`, 0, `body ${i}`));
      await store.putRecord('ca', bytes('key'));
      await store.setGuards(TYPE, new Map([['closed/u1', 'yes']]));
      const next = (await stage.reopen()).store;
      assert.equal(await newestRevision(next), 21);
      assert.equal((await loadAll(next)).length, 20);
      assert.equal(text((await next.get(TYPE, 'k7'))?.bytes), 'body 7');
      assert.equal((await next.get(TYPE, 'k7'))?.revision, 9);
      assert.equal((await logAfter(next, 0)).length, 21);
      assert.equal(text(await next.getRecord('ca')), 'key');
      assert.equal(await next.getRecord('absent'), undefined);
      assert.deepEqual(await next.types(), [TYPE]);
    },
  },
  {
    title: 'a restart starts a higher generation, records its first revision, and continues the revisions',
    async holds(stage) {
      const token = await owned(stage.store, stage.incarnation);
      await revisionOf(stage.store, put(token, 'a', 0));
      const { store, incarnation, runId } = await stage.reopen();
      const newest = (await store.newest([TYPE])).get(TYPE);
      assert.ok(newest && newest.storeGeneration > 0);
      assert.equal(newest.runId, runId);
      assert.equal(newest.revision, 2);
      assert.deepEqual(await store.generations(TYPE), [{ storeGeneration: newest.storeGeneration, startedAfter: 2 }]);
      const outcome = await commitOne(store, put(await owned(store, incarnation), 'b', 0));
      assert.deepEqual(outcome, { kind: 'committed', storeGeneration: newest.storeGeneration, revision: 3 });
      assert.equal((await store.get(TYPE, 'a'))?.storeGeneration, 0);
      assert.equal((await store.get(TYPE, 'b'))?.storeGeneration, newest.storeGeneration);
      const log = await logAfter(store, 1);
      assert.deepEqual(
        log.map((entry) => entry.storeGeneration),
        [0, newest.storeGeneration],
      );
    },
  },
  {
    title: 'generations increase with every restart, even if the clock stands still',
    async holds(stage) {
      await owned(stage.store, stage.incarnation);
      let current = stage;
      const seen: number[] = [];
      for (let i = 0; i < 3; i++) {
        current = await current.reopen();
        seen.push((await current.store.newest([TYPE])).get(TYPE)?.storeGeneration ?? -1);
      }
      assert.ok((seen[0] ?? 0) > 0 && (seen[1] ?? 0) > (seen[0] ?? 0) && (seen[2] ?? 0) > (seen[1] ?? 0), seen.join());
      assert.deepEqual(
        (await current.store.generations(TYPE)).map((record) => record.storeGeneration),
        seen,
      );
    },
  },
  {
    title: 'a restart clears claims and bidder and auctioneer guards, but keeps closed namespaces closed',
    async holds(stage) {
      const token = await owned(stage.store, stage.incarnation);
      const guards = { 'node/n1': 'b', 'auctioneer/a': 'c', 'closed/u1': 'yes' };
      await stage.store.setGuards(TYPE, new Map(Object.entries(guards)));
      const { store, incarnation } = await stage.reopen();
      assert.equal((await store.owner(TYPE, 0)).token, undefined);
      assert.equal((await commitOne(store, put(token, 'a', 0))).kind, 'not-owner');
      assert.equal(await store.guard(TYPE, 'node/n1'), null);
      assert.equal(await store.guard(TYPE, 'auctioneer/a'), null);
      assert.equal(await store.guard(TYPE, 'closed/u1'), 'yes');
      const renewed = await owned(store, incarnation);
      assert.ok(renewed.epoch > token.epoch);
      const guarded = put(renewed, 'a', 0, 'a', { guards: [{ name: 'closed/u1', value: null }] });
      assert.equal((await commitOne(store, guarded)).kind, 'guard-failed');
    },
  },
  {
    title: 'a restarted server rejects claims and writes until a generation bump, which exceeds the observed one',
    async holds(stage) {
      const token = await owned(stage.store, stage.incarnation);
      await revisionOf(stage.store, put(token, 'a', 0));
      const next = await stage.reopenUnraised?.();
      if (!next) return; // An embedded store bumps the generation when it opens, so no client can come earlier.
      const { store, incarnation } = next;
      const head = async () => (await store.newest([TYPE])).get(TYPE);
      assert.equal((await head())?.raiseDue, true);
      for (const entry of [put(token, 'b', 0), checkOnly(token, 'a', 2), marker(token)]) {
        assert.deepEqual(await commitOne(store, entry), { kind: 'generation' });
      }
      assert.equal((await store.claim(TYPE, [0], incarnation)).size, 0);
      const seen = 7_654_321;
      await Promise.all([store.bumpGeneration([TYPE], seen), store.bumpGeneration([TYPE], seen)]);
      assert.deepEqual(await store.generations(TYPE), [{ storeGeneration: seen + 1, startedAfter: 2 }]);
      assert.deepEqual(await head(), { runId: next.runId, storeGeneration: seen + 1, revision: 2 });
      assert.deepEqual(await commitOne(store, put(token, 'b', 0)), { kind: 'not-owner' });
      const renewed = await owned(store, incarnation);
      assert.equal(renewed.storeGeneration, seen + 1);
      assert.equal(await revisionOf(store, put(renewed, 'b', 0)), 3);
    },
  },
  {
    title: 'a second generation bump after the same restart changes nothing',
    async holds(stage) {
      await owned(stage.store, stage.incarnation);
      const { store, incarnation } = await stage.reopen();
      const token = await owned(store, incarnation);
      const before = (await store.newest([TYPE])).get(TYPE);
      await store.bumpGeneration([TYPE], 5_000_000);
      assert.deepEqual((await store.newest([TYPE])).get(TYPE), before);
      await revisionOf(store, put(token, 'a', 0));
    },
  },
  {
    title: 'a record is replaced as a whole, and is not listed as a type',
    async holds({ store }) {
      await store.putRecord('chosen', bytes('one'));
      await store.putRecord('chosen', bytes('two'));
      assert.equal(text(await store.getRecord('chosen')), 'two');
      assert.deepEqual(await store.types(), []);
    },
  },
  {
    title: 'concurrent putRecordIfAbsent calls all get the same record, which stays until it is replaced',
    async holds({ store }) {
      const kept = await Promise.all(
        ['one', 'two', 'three'].map((value) => store.putRecordIfAbsent('key', bytes(value))),
      );
      assert.equal(new Set(kept.map(text)).size, 1);
      assert.equal(text(await store.putRecordIfAbsent('key', bytes('four'))), text(kept[0]));
      await store.putRecord('key', bytes('five'));
      assert.equal(text(await store.putRecordIfAbsent('key', bytes('six'))), 'five');
    },
  },
];
