/**
 * Detects that another server has taken over the store's address while a reply is overdue. The old server may be dead,
 * frozen or partitioned, and an existing connection does not reveal that, because TCP only keeps retransmitting with
 * growing delays. A second connection does: a server that is merely busy replies with the same run id.
 */
import { connect } from 'node:net';
import { Redis, type RedisOptions } from 'ioredis';
import { type Clock, sleep } from '../../process/clock.js';
import { factsOf } from './server-facts.js';

/** A reply that should be immediate is overdue after this time. */
const LATE_MS = 300;
/**
 * A reachable machine accepts a TCP connection within this time, however busy it is. Each attempt sends a new SYN,
 * which reaches the current holder of the address.
 */
const TAKEN_WITHIN_MS = 250;
/** Redis itself may take longer to reply. Only one probe runs at a time. */
const ANSWER_MAX_MS = 1_000;
const AGAIN_MS = 50;
/** The pause after the same server replied. It is only busy, and probes should not add to its load. */
const BUSY_MS = 1_000;

export interface SecondLookParts {
  readonly url: string;
  readonly settings: RedisOptions;
  readonly clock: Clock;
}

export class SecondLook {
  #isLooking = false;

  constructor(private readonly parts: SecondLookParts) {}

  /** Calls `onOther` if `answer` is overdue and a server with a different run id replies at the address first. */
  whileLate(answer: Promise<unknown>, runId: string, onOther: () => void): void {
    let isOver = false;
    const timer = this.parts.clock.after(LATE_MS, () => {
      if (!this.#isLooking) void this.#look(runId, () => isOver, onOther);
    });
    const over = () => {
      isOver = true;
      timer.cancel();
    };
    answer.then(over, over);
  }

  async #look(runId: string, isOver: () => boolean, onOther: () => void): Promise<void> {
    this.#isLooking = true;
    while (!isOver()) {
      const seen = (await this.isTaken()) ? await this.#seen() : undefined;
      if (seen !== undefined && seen !== runId && !isOver()) onOther();
      await sleep(this.parts.clock, seen === runId ? BUSY_MS : AGAIN_MS);
    }
    this.#isLooking = false;
  }

  /** Whether the address currently accepts TCP connections. */
  isTaken(): Promise<boolean> {
    const { hostname, port } = new URL(this.parts.url);
    const socket = connect({ host: hostname.replace(/^\[|\]$/g, ''), port: Number(port || 6379) });
    return new Promise((resolve) => {
      const timer = this.parts.clock.after(TAKEN_WITHIN_MS, () => socket.destroy());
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
  async #seen(): Promise<string | undefined> {
    const { url, settings } = this.parts;
    const redis = new Redis(url, {
      ...settings,
      connectTimeout: ANSWER_MAX_MS,
      socketTimeout: ANSWER_MAX_MS,
      retryStrategy: null,
    });
    redis.on('error', () => {}); // The promise rejects with the same error.
    try {
      await redis.connect();
      return factsOf((await redis.call('INFO')) as string).runId;
    } catch {
      return undefined;
    } finally {
      redis.disconnect();
    }
  }
}
