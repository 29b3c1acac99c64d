/**
 * Compares objects that are loaded lazily from the store's file with an in-memory model, across writes, unloading, log
 * trimming and restarts.
 */
import test, { type ExecutionContext } from 'ava';
import type { OwnerToken, SnapshotStore, StoreReads } from '../../runtime/snapshots/snapshot-store.js';
import type { CacheEntry } from '../../runtime/views/resource-cache.js';
import { TypeCaches } from '../../runtime/views/type-caches.js';
import type { TypeCache } from '../../runtime/views/type-cache.js';
import { kindByType } from '../../schemas/kind-registry.js';
import { ServiceUnavailableError } from '../../schemas/errors.js';
import { encodeCanonical } from '../../schemas/meta/canonical.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { fc } from '../harness/fast-check.js';
import { ManualClock } from '../harness/stage/manual-clock.js';
import { openEncrypted } from './encrypted-stage.js';
import { openLmdb } from './lmdb-stage.js';
import type { OpenStage, StoreStage } from './snapshot-store.js';

const TYPE = 'configmaps';

const step = fc.oneof(
  { weight: 6, arbitrary: fc.record({ write: fc.uniqueArray(fc.nat(19), { minLength: 1, maxLength: 9 }) }) },
  { weight: 3, arbitrary: fc.record({ remove: fc.nat(19) }) },
  { weight: 3, arbitrary: fc.record({ look: fc.nat(19) }) },
  { weight: 4, arbitrary: fc.constant({ sweep: true }) },
  { weight: 2, arbitrary: fc.constant({ restart: true }) },
);
type Step = { write?: number[]; remove?: number; look?: number; sweep?: boolean; restart?: boolean };

const keyOf = (i: number) => `default/${i}`;

function configMap(i: number, text: string): KubeObject {
  const metadata = {
    name: String(i),
    namespace: 'default',
    uid: `uid-${i}`,
    creationTimestamp: 'now',
    labels: { i: text },
  };
  return { kind: 'ConfigMap', apiVersion: 'v1', metadata: { ...metadata, resourceVersion: '' }, data: { text } };
}

/** One run of the process. Like a resource actor, it pins an entry before replacing it. */
class Life {
  /** The number of fetches from the file, across all runs. */
  static fetched = 0;

  private constructor(
    private readonly store: SnapshotStore,
    private readonly token: OwnerToken,
    readonly cache: TypeCache,
  ) {}

  static async begin({ store, incarnation }: StoreStage): Promise<Life> {
    const token = (await store.claim(TYPE, [0], incarnation)).get(0)!;
    const caches = new TypeCaches(kindByType, countingFetches(store), new ManualClock(), { soleWriter: true });
    return new Life(store, token, await caches.of(TYPE));
  }

  async commit(keys: readonly number[], text?: string): Promise<void> {
    const before = keys.map((i) => this.cache.get(keyOf(i)));
    for (const entry of before) entry?.pin?.();
    const bytes = keys.map((i) => encodeCanonical(configMap(i, text ?? 'gone')));
    const kind = text === undefined ? 'delete' : 'put';
    const outcomes = await this.store.commit(
      TYPE,
      keys.map((i, n) => ({
        slot: 0,
        token: this.token,
        key: keyOf(i),
        expected: before[n]?.revision ?? 0,
        write: { kind, bytes: bytes[n]! },
      })),
    );
    const commits = outcomes.map((outcome, n) => {
      if (outcome.kind !== 'committed') throw new Error(JSON.stringify(outcome));
      const { revision, storeGeneration } = outcome;
      return { kind, revision, storeGeneration, key: keyOf(keys[n]!), bytes: bytes[n]! } as const;
    });
    this.cache.applyCommits(commits);
  }

  /** Unloads every entry that is not pinned. */
  unloadAll(): void {
    this.cache.unloadIdle(0);
    this.cache.unloadIdle(0);
  }

  /** Commits without first loading the object, and without updating the cache. */
  async commitBlindly(i: number, text: string): Promise<void> {
    const write = { kind: 'put', bytes: encodeCanonical(configMap(i, text)) } as const;
    const expected = this.cache.get(keyOf(i))!.revision;
    await this.store.commit(TYPE, [{ slot: 0, token: this.token, key: keyOf(i), expected, write }]);
  }

  seen(i: number): string | undefined {
    const entry = this.cache.get(keyOf(i));
    return entry && textOf(entry);
  }
}

function countingFetches(store: SnapshotStore): StoreReads {
  return {
    newest: store.newest.bind(store),
    scan: store.scan!.bind(store),
    load: store.load.bind(store),
    readLog: store.readLog.bind(store),
    readPast: store.readPast.bind(store),
    generations: store.generations.bind(store),
    readWithNeighbours(type, key) {
      Life.fetched++;
      return store.readWithNeighbours!(type, key);
    },
  };
}

/** Returns the object's text as an API client would see it. */
function textOf(entry: CacheEntry): string {
  const told = JSON.parse(Buffer.from(entry.bytes).toString()) as KubeObject;
  const { text } = told['data'] as { text: string };
  const isWhole = told.metadata.resourceVersion === entry.resourceVersion && told.metadata.uid === `uid-${entry.name}`;
  return isWhole && entry.labels?.['i'] === text ? text : `not whole: ${JSON.stringify(told)}`;
}

async function compareWithModel(t: ExecutionContext, open: OpenStage): Promise<void> {
  const fetchedBefore = Life.fetched;
  await fc.assert(
    fc.asyncProperty(fc.array(step, { minLength: 10, maxLength: 40 }), async (steps: Step[]) => {
      const opened = await open({ logEntriesMax: 12, pageEntriesMax: 4 });
      try {
        let { stage } = opened;
        let life = await Life.begin(stage);
        const model = new Map<number, string>();
        for (const [at, { write, remove, look, sweep, restart }] of steps.entries()) {
          if (write) {
            await life.commit(write, `at ${at}`);
            for (const i of write) model.set(i, `at ${at}`);
          }
          if (remove !== undefined && model.delete(remove)) await life.commit([remove]);
          if (look !== undefined) t.is(life.seen(look), model.get(look));
          if (sweep) life.cache.unloadIdle(0);
          if (restart) life = await Life.begin((stage = await stage.reopen()));
        }
        for (let i = 0; i < 20; i++) t.is(life.seen(i), model.get(i));
      } finally {
        await opened.end();
      }
    }),
    { numRuns: 40 },
  );
  const fetched = Life.fetched - fetchedBefore;
  t.true(fetched > 100, `${fetched} objects were fetched`);
}

test.serial('each object reads as last written after any sequence of writes, sweeps, log trims and restarts', (t) =>
  compareWithModel(t, openLmdb),
);

test.serial('each object of an encrypted store reads as last written after any such sequence', (t) =>
  compareWithModel(t, openEncrypted(openLmdb, 'aesgcm')),
);

/** Starts with the objects 0 and 1, which have the text `first`. */
async function beginWithTwo(t: ExecutionContext): Promise<Life> {
  const { stage, end } = await openLmdb({});
  t.teardown(end);
  const life = await Life.begin(stage);
  await life.commit([0, 1], 'first');
  return life;
}

test('a sweep unloads only the objects that were not read since the previous sweep', async (t) => {
  const life = await beginWithTwo(t);
  const { length } = life.cache.get(keyOf(1))!.bytes;
  t.is(life.cache.unloadIdle(0), 0);
  life.seen(0);
  t.is(life.cache.unloadIdle(0), length);
  t.deepEqual([life.seen(0), life.seen(1)], ['first', 'first']);
});

test('a type with few bytes in memory is not unloaded', async (t) => {
  const { cache } = await beginWithTwo(t);
  t.deepEqual([cache.unloadIdle(10_000), cache.unloadIdle(10_000)], [0, 0]);
});

test('entries that were unloaded and then replaced keep their own bytes for lists and watches', async (t) => {
  const life = await beginWithTwo(t);
  const { cache } = life;
  const { storeGeneration, revision } = cache;
  const listed = cache.list();
  life.unloadAll();
  const writes = Promise.all([life.commit([0], 'second'), life.commit([1])]);
  life.unloadAll();
  await writes;
  life.unloadAll();
  const page = await cache.pageAt({ storeGeneration, revision }, {});
  const changes = (await cache.since(revision - 2))!;
  t.deepEqual(listed.map(textOf), ['first', 'first']);
  t.deepEqual(page!.entries.map(textOf), ['first', 'first']);
  t.deepEqual(
    changes.map(({ entry }) => textOf(entry!)),
    ['first', 'first', 'second', 'gone'],
  );
  t.is(textOf(changes[2]!.previous as CacheEntry), 'first');
});

test.serial('dropping recent changes does not load their objects again', async (t) => {
  const life = await beginWithTwo(t);
  life.unloadAll();
  const fetchedBefore = Life.fetched;
  life.cache.dropChanges();
  t.is(Life.fetched, fetchedBefore);
});

test('an unloaded object never takes the bytes of a later revision', async (t) => {
  const life = await beginWithTwo(t);
  life.unloadAll();
  await life.commitBlindly(0, 'second');
  t.is(life.seen(1), 'first');
  t.throws(() => life.seen(0), { instanceOf: ServiceUnavailableError });
});

test('reading an object that changed in the store before it was loaded fails with ServiceUnavailable', async (t) => {
  const { stage, end } = await openLmdb({});
  t.teardown(end);
  await (await Life.begin(stage)).commit([0, 1], 'first');
  const life = await Life.begin(await stage.reopen());
  await life.commitBlindly(0, 'second');
  t.throws(() => life.seen(0), { instanceOf: ServiceUnavailableError });
  t.is(life.seen(1), 'first');
});

test('loading an object from a closed store fails with ServiceUnavailable', async (t) => {
  const { stage, end } = await openLmdb({});
  t.teardown(end);
  await (await Life.begin(stage)).commit([0, 1], 'first');
  const later = await stage.reopen();
  const life = await Life.begin(later);
  await later.store.close();
  t.throws(() => life.seen(0), { instanceOf: ServiceUnavailableError });
});
