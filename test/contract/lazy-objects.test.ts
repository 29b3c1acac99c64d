/**
 * Compares objects that are loaded lazily from the store's file with an in-memory model, across writes, log trimming
 * and restarts.
 */
import test from 'ava';
import type { OwnerToken, SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import { TypeCaches } from '../../runtime/views/type-caches.js';
import type { TypeCache } from '../../runtime/views/type-cache.js';
import { kindByType } from '../../schemas/kind-registry.js';
import { ServiceUnavailableError } from '../../schemas/errors.js';
import { encodeCanonical } from '../../schemas/meta/canonical.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { fc } from '../harness/fast-check.js';
import { ManualClock } from '../harness/stage/manual-clock.js';
import { openLmdb } from './lmdb-stage.js';
import type { StoreStage } from './snapshot-store.js';

const TYPE = 'configmaps';

const step = fc.oneof(
  { weight: 6, arbitrary: fc.record({ write: fc.uniqueArray(fc.nat(19), { minLength: 1, maxLength: 9 }) }) },
  { weight: 3, arbitrary: fc.record({ remove: fc.nat(19) }) },
  { weight: 3, arbitrary: fc.record({ look: fc.nat(19) }) },
  { weight: 2, arbitrary: fc.constant({ restart: true }) },
);
type Step = { write?: number[]; remove?: number; look?: number; restart?: boolean };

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

/** One run of the process. Like a resource actor, it reads an object before writing it. */
class Life {
  /** The number of fetches from the file, across all runs. */
  static fetched = 0;

  private constructor(
    private readonly store: SnapshotStore,
    private readonly token: OwnerToken,
    private readonly cache: TypeCache,
  ) {}

  static async begin({ store, incarnation }: StoreStage): Promise<Life> {
    const near = store.readWithNeighbours!.bind(store);
    store.readWithNeighbours = (...parameters) => (Life.fetched++, near(...parameters));
    const token = (await store.claim(TYPE, [0], incarnation)).get(0)!;
    const caches = new TypeCaches(kindByType, store, new ManualClock(), { soleWriter: true });
    return new Life(store, token, await caches.of(TYPE));
  }

  async commit(keys: readonly number[], text?: string): Promise<void> {
    const before = keys.map((i) => this.cache.get(keyOf(i)));
    for (const entry of before) void entry?.object;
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

  /** Commits without first loading the object, and without updating the cache. */
  async commitBlindly(i: number, text: string): Promise<void> {
    const write = { kind: 'put', bytes: encodeCanonical(configMap(i, text)) } as const;
    const expected = this.cache.get(keyOf(i))!.revision;
    await this.store.commit(TYPE, [{ slot: 0, token: this.token, key: keyOf(i), expected, write }]);
  }

  /** Returns the object's text as an API client would see it. */
  seen(i: number): string | undefined {
    const entry = this.cache.get(keyOf(i));
    if (!entry) return undefined;
    const told = JSON.parse(Buffer.from(entry.bytes).toString()) as KubeObject;
    const { text } = told['data'] as { text: string };
    const isWhole = told.metadata.resourceVersion === entry.resourceVersion && told.metadata.uid === `uid-${i}`;
    return isWhole && entry.labels?.['i'] === text ? text : `not whole: ${JSON.stringify(told)}`;
  }
}

test('each object reads as last written after any sequence of writes, log trims and restarts', async (t) => {
  await fc.assert(
    fc.asyncProperty(fc.array(step, { minLength: 10, maxLength: 40 }), async (steps: Step[]) => {
      const opened = await openLmdb({ logEntriesMax: 12, pageEntriesMax: 4 });
      try {
        let { stage } = opened;
        let life = await Life.begin(stage);
        const model = new Map<number, string>();
        for (const [at, { write, remove, look, restart }] of steps.entries()) {
          if (write) {
            await life.commit(write, `at ${at}`);
            for (const i of write) model.set(i, `at ${at}`);
          }
          if (remove !== undefined && model.delete(remove)) await life.commit([remove]);
          if (look !== undefined) t.is(life.seen(look), model.get(look));
          if (restart) life = await Life.begin((stage = await stage.reopen()));
        }
        for (let i = 0; i < 20; i++) t.is(life.seen(i), model.get(i));
      } finally {
        await opened.end();
      }
    }),
    { numRuns: 40, includeErrorInReport: true },
  );
  t.true(Life.fetched > 100, `${Life.fetched} objects were fetched`);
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
