/**
 * The connection is cut every few bytes, in both directions. No acknowledged write is lost, none is applied twice, and
 * a new claim resolves unknown outcomes.
 */
import test, { type ExecutionContext } from 'ava';
import type { RedisStore } from '../../../runtime/snapshots/redis-store.js';
import {
  type OwnerToken,
  StoreUnavailableError,
  UnknownOutcomeError,
} from '../../../runtime/snapshots/snapshot-store.js';
import { openRedisStore } from '../../contract/redis-stage.js';
import { logAfter, put, text, TYPE } from '../../contract/store-entries.js';
import { waitFor } from '../../harness/deadlines.js';
import { RedisServer, whyNoRedis } from '../../harness/cluster/redis-server.js';
import { type Cut, TcpProxy } from '../../harness/servers/tcp-proxy.js';

const why = whyNoRedis();
const real = why === undefined ? test : test.skip;
const KEYS = ['a', 'b', 'c'];

/** The owner of one shard of counters. Each update is an ask with its own ID. */
class Counters {
  readonly #revisions = new Map<string, number>();
  readonly acknowledged: string[] = [];
  readonly settled: string[] = [];
  unknown = 0;
  #token: OwnerToken | undefined;

  constructor(private readonly store: RedisStore) {}

  /** Retries until the outcome is known. */
  async count(round: number): Promise<void> {
    for (;;) {
      try {
        this.#token ??= await this.#claim();
        const entries = KEYS.map((key) =>
          put(this.#token as OwnerToken, key, this.#revisions.get(key) ?? 0, String(round), {
            askId: `${key}${round}`,
          }),
        );
        const outcomes = await this.store.commit(TYPE, entries);
        for (const [i, outcome] of outcomes.entries()) {
          if (outcome.kind !== 'committed') throw new Error(`${round}: ${JSON.stringify(outcome)}`);
          this.#done(KEYS[i] as string, round, outcome.revision, this.acknowledged);
        }
        return;
      } catch (error) {
        if (error instanceof UnknownOutcomeError) {
          this.unknown++;
          this.#token = undefined;
        } else if (!(error instanceof StoreUnavailableError)) throw error;
      }
      await waitFor(() => this.store.connected);
      this.#token ??= await this.#claim();
      if (await this.#wasDone(round)) return;
    }
  }

  /** Reads the ask records, as a new owner does before it answers anything. */
  async #wasDone(round: number): Promise<boolean> {
    const asks = await this.read(() => this.store.asks(TYPE, [0]));
    const ours = asks.filter(({ askId }) => KEYS.some((key) => askId === `${key}${round}`));
    for (const { key, revision } of ours) this.#done(key, round, revision, this.settled);
    if (ours.length % KEYS.length !== 0) throw new Error('half a batch was done');
    return ours.length > 0;
  }

  #done(key: string, round: number, revision: number, list: string[]): void {
    this.#revisions.set(key, revision);
    list.push(`${key}${round}`);
  }

  async #claim(): Promise<OwnerToken> {
    const token = (await this.read(() => this.store.claim(TYPE, [0], 'a~1'))).get(0);
    if (!token) throw new Error('the claim was refused');
    return token;
  }

  /** Claims and reads may be repeated. */
  async read<T>(what: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await what();
      } catch (error) {
        if (!(error instanceof UnknownOutcomeError || error instanceof StoreUnavailableError)) throw error;
        await waitFor(() => this.store.connected);
      }
    }
  }
}

async function survives(t: ExecutionContext, direction: keyof Cut, bytesMax: number, step: number): Promise<Counters> {
  const server = await RedisServer.start({ appendFsync: 'none' });
  const proxy = await TcpProxy.start(server.port);
  const store = await openRedisStore(proxy, { durability: { level: 'memory' } });
  t.teardown(async () => {
    await store.close();
    await proxy.end();
    await server.end();
  });
  const counters = new Counters(store);
  let round = 0;
  for (let bytes = 1; bytes < bytesMax; bytes += step) {
    await waitFor(() => store.connected);
    proxy.cutAfter({ [direction]: bytes });
    await counters.count(++round);
  }
  proxy.cutAfter({});
  // The last cut may still be closing the connection.
  const done = (await counters.read(() => logAfter(store, 1))).map(({ key, bytes }) => `${key}${text(bytes)}`);
  const wanted = Array.from({ length: round }, (_, i) => KEYS.map((key) => `${key}${i + 1}`)).flat();
  t.deepEqual(done, wanted, 'each write is applied once, in order');
  t.deepEqual([...counters.acknowledged, ...counters.settled].sort(), [...wanted].sort());
  return counters;
}

real('cutting the Redis connection every few bytes sent loses and duplicates nothing', async (t) => {
  const { unknown, settled, acknowledged } = await survives(t, 'toServer', 600, 9);
  t.true(unknown > 30, `${unknown} were unknown`);
  t.true(acknowledged.length > 30);
  t.log(`${unknown} unknown, of which ${settled.length / 3} had been done`);
});

real('cutting the Redis connection every few bytes received loses and duplicates nothing', async (t) => {
  const { unknown, settled } = await survives(t, 'toClient', 90, 2);
  t.true(unknown > 15, `${unknown} were unknown`);
  t.true(settled.length > 15, 'some commits with an unknown outcome had been applied');
  t.log(`${unknown} unknown, of which ${settled.length / 3} had been done`);
});
