/**
 * Runs the same random operations on the LMDB, memory and Redis stores. Outcomes, reads, logs, asks and counters must
 * match, across restarts and log trimming.
 */
import test, { type ExecutionContext } from 'ava';
import type { CommitEntry, OwnerToken, SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import { fc } from '../harness/fast-check.js';
import { whyNoRedis } from '../harness/cluster/redis-server.js';
import { openLmdb } from './lmdb-stage.js';
import { openMemory } from './memory-stage.js';
import { openRedis } from './redis-stage.js';
import type { OpenStage, StoreStage } from './snapshot-store.js';
import { checkOnly, del, loadAll, marker, newestRevision, put, TYPE } from './store-entries.js';

const LIMITS = { logEntriesMax: 15, pageEntriesMax: 7 };
const SLOTS = [0, 1];
const GUARDS = ['node/n1', 'auctioneer/a', 'closed/u1'];

const guard = fc.record({ name: fc.constantFrom(...GUARDS), value: fc.constantFrom('x', 'y', null) });
const entry = fc.record({
  key: fc.integer({ min: 0, max: 9 }),
  kind: fc.constantFrom('put', 'put', 'put', 'delete', 'check', 'marker'),
  slot: fc.constantFrom(0, 0, 0, 1),
  /** Added to the object's actual revision. */
  wrongBy: fc.constantFrom(0, 0, 0, 0, 0, 1),
  token: fc.constantFrom('right', 'right', 'right', 'right', 'right', 'newer', 'former', 'stranger'),
  size: fc.constantFrom(0, 1, 50, 5_000),
  guards: fc.oneof(
    { weight: 3, arbitrary: fc.constant([]) },
    { weight: 1, arbitrary: fc.array(guard, { maxLength: 2 }) },
  ),
});
const slot = fc.constantFrom(...SLOTS);
const operation = fc.oneof(
  {
    weight: 12,
    arbitrary: fc.record({
      do: fc.constant('commit' as const),
      entries: fc.array(entry, { minLength: 1, maxLength: 6 }),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({ do: fc.constant('claim' as const), slot, seen: fc.constantFrom('any', 'right', 'former') }),
  },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('release' as const), slot, mine: fc.boolean() }) },
  {
    weight: 2,
    arbitrary: fc.record({
      do: fc.constant('guards' as const),
      guards: fc.array(guard, { minLength: 1, maxLength: 3 }),
    }),
  },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('record' as const), value: fc.constantFrom('a', 'b') }) },
  { weight: 2, arbitrary: fc.constant({ do: 'read' as const }) },
  { weight: 1, arbitrary: fc.constant({ do: 'raise' as const }) },
  { weight: 1, arbitrary: fc.constant({ do: 'reopen' as const }) },
);
type Operation = typeof operation extends fc.Arbitrary<infer T> ? T : never;
type EntrySpec = typeof entry extends fc.Arbitrary<infer T> ? T : never;

/**
 * One store, with the state that a host would keep about it. Generations depend on each store's clock, so only their
 * order is comparable.
 */
class Subject {
  readonly #tokens = new Map<number, OwnerToken>();
  readonly #former = new Map<number, OwnerToken>();
  #generations: number[] = [0];

  constructor(private stage: StoreStage) {}

  get #store(): SnapshotStore {
    return this.stage.store;
  }

  async run(operation: Operation, revisions: ReadonlyMap<string, number>, number: number): Promise<unknown> {
    switch (operation.do) {
      case 'commit':
        return this.#plain(await this.#store.commit(TYPE, this.#entries(operation.entries, revisions, number)));
      case 'claim':
        return this.claim(operation.slot, operation.seen);
      case 'release':
        return this.#store.release(TYPE, [operation.slot], operation.mine ? this.stage.incarnation : 'stranger');
      case 'guards':
        return this.#store.setGuards(TYPE, new Map(operation.guards.map(({ name, value }) => [name, value])));
      case 'record':
        return this.#store.putRecord('record', Buffer.from(operation.value));
      case 'raise':
        return this.#store.bumpGeneration([TYPE], 0);
      case 'reopen':
        this.stage = await this.stage.reopen();
        this.#generations = [0, ...(await this.#store.generations(TYPE)).map((record) => record.storeGeneration)];
        return undefined;
      case 'read':
        return this.read();
    }
  }

  async claim(slot: number, seen: string): Promise<unknown> {
    const known = seen === 'right' ? (await this.#store.owner(TYPE, slot)).token : this.#former.get(slot);
    const compared = seen === 'any' ? undefined : new Map([[slot, known]]);
    const granted = await this.#store.claim(TYPE, [slot], this.stage.incarnation, compared);
    const token = granted.get(slot);
    const held = this.#tokens.get(slot);
    if (token && held) this.#former.set(slot, held);
    if (token) this.#tokens.set(slot, token);
    return this.#plain([...granted]);
  }

  #entries(specs: readonly EntrySpec[], revisions: ReadonlyMap<string, number>, number: number): CommitEntry[] {
    return specs.map((spec, i) => {
      const key = `k${spec.key}`;
      const present = revisions.get(key) ?? 0;
      const token = this.#token(spec);
      const more = {
        slot: spec.slot,
        guards: spec.guards,
        askId: `ask ${number}/${i}`,
        selectables: { labels: { at: String(number) } },
        ...(present > 0 ? { previous: { fields: { was: 'there' } } } : {}),
      };
      const expected = present + spec.wrongBy;
      if (spec.kind === 'marker') return { ...marker(token), slot: spec.slot };
      if (spec.kind === 'check') return checkOnly(token, key, expected, more);
      if (spec.kind === 'delete' && present > 0) return del(token, key, expected, more);
      return put(token, key, expected, 'ü'.repeat(spec.size), more);
    });
  }

  #token({ token, slot }: EntrySpec): OwnerToken {
    const right = this.#tokens.get(slot) as OwnerToken;
    if (token === 'newer') return { ...right, epoch: right.epoch + 1 };
    if (token === 'stranger') return { ...right, incarnation: 'stranger' };
    return token === 'former' ? (this.#former.get(slot) ?? right) : right;
  }

  async read(): Promise<unknown> {
    const store = this.#store;
    const newest = await newestRevision(store);
    return this.#plain({
      newest,
      all: await loadAll(store),
      slot: (await loadAll(store, [1])).map(({ key }) => key),
      log: await store.readLog(TYPE, Math.max(0, newest - 8), 5),
      asks: await store.asks(TYPE, SLOTS),
      generations: await store.generations(TYPE),
      owners: await Promise.all(SLOTS.map(async (slot) => (await store.owner(TYPE, slot)).token)),
      guards: await Promise.all(GUARDS.map((name) => store.guard(TYPE, name))),
      record: await store.getRecord('record'),
      types: await store.types(),
    });
  }

  /** Converts bytes to text, and each generation to its index. */
  #plain(value: unknown): unknown {
    if (value instanceof Uint8Array) return Buffer.from(value).toString();
    if (Array.isArray(value)) return value.map((part) => this.#plain(part));
    if (typeof value !== 'object' || value === null) return value;
    const parts = Object.entries(value).map(([name, part]) => [
      name,
      name === 'storeGeneration' ? this.#generations.indexOf(part as number) : this.#plain(part),
    ]);
    return Object.fromEntries(parts.filter(([, part]) => part !== undefined));
  }
}

async function compare(
  t: ExecutionContext,
  opens: readonly OpenStage[],
  operations: readonly Operation[],
): Promise<void> {
  const opened = await Promise.all(opens.map((open) => open(LIMITS)));
  try {
    const subjects = opened.map(({ stage }) => new Subject(stage));
    const revisions = new Map<string, number>();
    const all = async (what: (subject: Subject) => Promise<unknown>, name: string) => {
      const [first, ...others] = await Promise.all(subjects.map(what));
      for (const other of others) t.deepEqual(other, first, name);
      return first;
    };
    for (const slot of SLOTS) await all((subject) => subject.claim(slot, 'any'), 'first claim');
    for (const [i, operation] of operations.entries()) {
      const outcome = await all((subject) => subject.run(operation, revisions, i), `operation ${i}, ${operation.do}`);
      if (operation.do === 'commit')
        note(revisions, operation.entries, outcome as { kind: string; revision: number }[]);
    }
    await all((subject) => subject.read(), 'final read');
  } finally {
    await Promise.all(opened.map(({ end }) => end()));
  }
}

function note(
  revisions: Map<string, number>,
  specs: readonly EntrySpec[],
  outcomes: readonly { kind: string; revision: number }[],
) {
  const before = new Map(revisions);
  for (const [i, { key, kind }] of specs.entries()) {
    const outcome = outcomes[i];
    if (outcome?.kind !== 'committed' || kind === 'check' || kind === 'marker') continue;
    if (kind === 'delete' && (before.get(`k${key}`) ?? 0) > 0) revisions.delete(`k${key}`);
    else revisions.set(`k${key}`, outcome.revision);
  }
}

const withRedis = whyNoRedis() === undefined;

for (const seed of [1, 2, 3]) {
  test(`LMDB, memory${withRedis ? ' and Redis' : ''} return the same results for random operations with seed ${seed}`, async (t) => {
    const opens = withRedis ? [openMemory, openLmdb, openRedis] : [openMemory, openLmdb];
    const operations = fc.array(operation, { minLength: 40, maxLength: 60, size: 'max' });
    const property = fc.asyncProperty(operations, (list) => compare(t, opens, list));
    await fc.assert(property, { seed, numRuns: 4, endOnFailure: true });
    t.pass();
  });
}
