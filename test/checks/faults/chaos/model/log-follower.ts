/** Follows the store's log on a separate connection, and checks that revisions have no gaps or duplicates. */
import { setTimeout as pause } from 'node:timers/promises';
import { SystemClock } from '../../../../../runtime/process/clock.js';
import { SystemRandom } from '../../../../../runtime/process/random.js';
import type { Logger } from '../../../../../runtime/process/logger.js';
import { routeRedis } from '../../../../../runtime/snapshots/redis/redis-server.js';
import { RedisStore } from '../../../../../runtime/snapshots/redis-store.js';
import { routeWhenNeeded } from '../../../../../runtime/snapshots/servers/route-when-needed.js';
import type { LogEntry } from '../../../../../runtime/snapshots/snapshot-store.js';
import { encodeResourceVersion } from '../../../../../schemas/meta/resource-version.js';
import { deadlineFor, waitFor } from '../../../../harness/deadlines.js';
import { type Commit, TypeHistory } from './history.js';

const pageEntries = 1_000;
const pauseMs = 200;
const silent: Logger = { debug() {}, info() {}, warn() {}, error() {} };

export class LogFollower {
  readonly history: TypeHistory;
  #store: RedisStore | undefined;
  #round = 0;
  #isEnded = false;
  #running: Promise<void> = Promise.resolve();

  /** `onGrown` is called after each poll that reaches the end of the log, even if nothing was new. */
  constructor(
    private readonly url: string,
    private readonly cluster: string,
    type: string,
    private readonly broken: (invariant: string, detail: string) => void,
    private readonly onGrown: () => void,
  ) {
    this.history = new TypeHistory(type);
  }

  start(): void {
    this.#running = this.#run();
  }

  async stop(): Promise<void> {
    this.#isEnded = true;
    await this.#running;
    await this.#store?.close();
  }

  /** Resolves when a poll that started after this call has reached the end of the log. */
  async caughtUp(deadlineMs = deadlineFor(30_000)): Promise<void> {
    const until = this.#round + 2;
    await waitFor(() => this.#round >= until, 'the log of the store', { withinMs: deadlineMs, everyMs: 50 });
  }

  /**
   * The number of polls started. Once poll n reaches the end of the log, the history covers all operations that
   * finished before it started.
   */
  get round(): number {
    return this.#round;
  }

  async #run(): Promise<void> {
    while (!this.#isEnded) {
      this.#round++;
      if (await this.#readToEnd().catch(() => false)) this.onGrown();
      else this.#round--;
      await pause(pauseMs);
    }
  }

  async #readToEnd(): Promise<boolean> {
    this.#store ??= await this.#open();
    for (;;) {
      const { history } = this;
      const read = await this.#store.readLog(history.type, history.newest, pageEntries);
      if (read.kind === 'behind') {
        this.broken(
          'the log reaches back ten minutes',
          `${history.type}: ${history.newest} was requested, but ${read.oldest} is the oldest`,
        );
        this.#isEnded = true;
        return false;
      }
      for (const entry of read.entries) this.#append(entry);
      if (read.entries.length === 0) return true;
    }
  }

  #append(entry: LogEntry): void {
    const { history } = this;
    if (entry.revision !== history.newest + 1)
      this.broken('revisions have no gaps', `${history.type}: ${entry.revision} follows ${history.newest}`);
    history.append(commitOf(entry));
  }

  async #open(): Promise<RedisStore> {
    const [clock, random] = [new SystemClock(), new SystemRandom()];
    const { url, cluster } = this;
    const durability = { level: 'fsync' } as const;
    const options = { url, cluster, durability, incarnation: 'history', readOnly: true, clock, random, logger: silent };
    const home = await RedisStore.open(options);
    return routeWhenNeeded(home, () => routeRedis(home, options), clock).catch(async (error: Error) => {
      await home.close();
      throw error;
    });
  }
}

function commitOf(entry: LogEntry): Omit<Commit, 'before'> {
  const { revision, kind, key = '', bytes } = entry;
  const object = bytes ? JSON.parse(Buffer.from(bytes).toString()) : undefined;
  return {
    revision,
    resourceVersion: encodeResourceVersion(entry),
    kind,
    key,
    uid: object?.metadata.uid ?? '',
    op: object?.data?.op ?? '',
    labels: object?.metadata.labels ?? {},
  };
}
