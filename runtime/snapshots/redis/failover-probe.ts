/**
 * Detects that another server has taken over the store's address while a reply is overdue. The old server may be dead,
 * frozen or partitioned, and an existing connection does not reveal that, because TCP only keeps retransmitting with
 * growing delays. A second connection does: a server that is merely busy replies with the same run id.
 */
import { connect } from 'node:net';
import { Redis, type RedisOptions } from 'ioredis';
import { type Clock, sleep } from '../../process/clock.js';
import { parseServerInfo } from './server-info.js';

/** A reply that should be immediate is overdue after this time. */
const OVERDUE_MS = 300;
/**
 * On a slow machine most replies are overdue, and the TLS handshakes of the probes would delay them further. So after
 * this many overdue replies have arrived within the period, only much later ones are probed. That delay is still
 * shorter than a failover, which takes two seconds, so it does not lengthen one.
 */
const FALSE_ALARMS = { max: 3, periodMs: 60_000, overdueMs: 1_500 };
/**
 * A reachable machine accepts a TCP connection within this time, however busy it is. Each attempt sends a new SYN,
 * which reaches the current holder of the address.
 */
const CONNECT_MAX_MS = 250;
/** Redis itself may take longer to reply. Only one probe runs at a time. */
const ANSWER_MAX_MS = 1_000;
const RETRY_MS = 50;
/** The pause after the same server replied. It is only busy, and probes should not add to its load. */
const BUSY_MS = 1_000;

export interface FailoverProbeDependencies {
  readonly url: string;
  readonly settings: RedisOptions;
  readonly clock: Clock;
}

export class FailoverProbe {
  #isProbing = false;
  /** When the latest overdue replies arrived, oldest first. */
  #falseAlarmsMs: readonly number[] = [];

  constructor(private readonly dependencies: FailoverProbeDependencies) {}

  /** Calls `onOther` if `answer` is overdue and a server with a different run id replies at the address first. */
  watchReply(answer: Promise<unknown>, runId: string, onOther: () => void): void {
    let isSettled = false;
    const { clock } = this.dependencies;
    const timer = clock.after(this.#overdueMs(), () => {
      if (this.#isProbing) return;
      void this.#probe(runId, () => isSettled, onOther);
      const onArrived = () =>
        (this.#falseAlarmsMs = [...this.#falseAlarmsMs, clock.monotonic()].slice(-FALSE_ALARMS.max));
      answer.then(onArrived, () => {});
    });
    const onSettled = () => {
      isSettled = true;
      timer.cancel();
    };
    answer.then(onSettled, onSettled);
  }

  #overdueMs(): number {
    const oldestMs = this.#falseAlarmsMs.at(-FALSE_ALARMS.max) ?? Number.NEGATIVE_INFINITY;
    const isSlow = this.dependencies.clock.monotonic() - oldestMs < FALSE_ALARMS.periodMs;
    return isSlow ? FALSE_ALARMS.overdueMs : OVERDUE_MS;
  }

  async #probe(runId: string, isSettled: () => boolean, onOther: () => void): Promise<void> {
    this.#isProbing = true;
    while (!isSettled()) {
      // A connector tries all of the store's addresses by itself.
      const mayAnswer = this.dependencies.settings.Connector !== undefined || (await this.isReachable());
      const seen = mayAnswer ? await this.#readRunId() : undefined;
      if (seen !== undefined && seen !== runId && !isSettled()) onOther();
      await sleep(this.dependencies.clock, seen === runId ? BUSY_MS : RETRY_MS);
    }
    this.#isProbing = false;
  }

  /** Whether the address currently accepts TCP connections. */
  isReachable(): Promise<boolean> {
    const { hostname, port } = new URL(this.dependencies.url);
    const socket = connect({ host: hostname.replace(/^\[|\]$/g, ''), port: Number(port || 6379) });
    return new Promise((resolve) => {
      const timer = this.dependencies.clock.after(CONNECT_MAX_MS, () => socket.destroy());
      socket
        .on('error', () => {})
        .once('connect', () => {
          resolve(true);
          socket.destroy();
        });
      socket.once('close', () => {
        timer.cancel();
        resolve(false); // This has no effect if the connection succeeded.
      });
    });
  }

  /** Returns the run id of the server now at the address, or undefined if none replies. */
  async #readRunId(): Promise<string | undefined> {
    const { url, settings } = this.dependencies;
    const redis = new Redis(url, {
      ...settings,
      connectTimeout: ANSWER_MAX_MS,
      socketTimeout: ANSWER_MAX_MS,
      retryStrategy: null,
    });
    redis.on('error', () => {}); // The promise rejects with the same error.
    try {
      await redis.connect();
      return parseServerInfo((await redis.call('INFO')) as string).runId;
    } catch {
      return undefined;
    } finally {
      redis.disconnect();
    }
  }
}
