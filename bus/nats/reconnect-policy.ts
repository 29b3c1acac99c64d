/**
 * Decides when an agent tries to connect to NATS, and for how long. A round has one attempt for each server. The first
 * round is immediate, so that an agent leaves a dead server at once. Later rounds back off, and allow more time for the
 * handshake, in case the link is slow.
 */
import type { ConnectionOptions } from '@nats-io/nats-core';
import { backOffMs, withJitter } from '../../schemas/back-off.js';
import type { BusClock, BusRandom } from '../ports.js';
import { natsLimits } from './limits.js';

/** A connection that is lost sooner does not reset the back-off, so that a server that drops agents is spared too. */
const STABLE_MS = 10_000;
/** The connect timeout grows by this factor with each round, and is at least this multiple of the last handshake. */
const TIMEOUT_FACTOR = 3;

export class ReconnectPolicy {
  #attempts = 0;
  #servers = 1;
  #intervalMs = 0;
  #attemptedMs = 0;
  #connectedMs: number | undefined;
  #handshakeMs = 0;

  constructor(
    private readonly clock: BusClock,
    private readonly random: BusRandom,
  ) {}

  /** The current minimum time between two attempts on the same server. */
  get intervalMs(): number {
    return this.#intervalMs;
  }

  /** Records the start of an attempt on one of `servers` servers, and returns its timeout. */
  beginAttempt(servers: number): number {
    const { connectTimeoutMs, agentConnectTimeoutMaxMs, reconnectMs, agentReconnectMaxMs } = natsLimits;
    this.#servers = Math.max(this.#servers, servers);
    this.#attemptedMs = this.clock.monotonic();
    const round = Math.floor(this.#attempts / this.#servers);
    // The interval doubles every second round. An agent then returns within about half the length of the outage.
    if (++this.#attempts % this.#servers === 0)
      this.#intervalMs = withJitter(backOffMs(round / 2, 2 * reconnectMs, agentReconnectMaxMs), this.random);
    if (this.#servers === 1) return agentConnectTimeoutMaxMs; // There is no other server to move on to.
    const timeoutMs = Math.max(connectTimeoutMs * TIMEOUT_FACTOR ** round, this.#handshakeMs * TIMEOUT_FACTOR);
    return Math.min(agentConnectTimeoutMaxMs, timeoutMs);
  }

  setConnected(isConnected: boolean): void {
    const nowMs = this.clock.monotonic();
    if (isConnected) this.#handshakeMs = nowMs - this.#attemptedMs;
    else if (nowMs - (this.#connectedMs ?? nowMs) >= STABLE_MS) this.#attempts = this.#intervalMs = 0;
    this.#connectedMs = isConnected ? nowMs : undefined;
  }

  /** The NATS client's options that apply this policy. `timeoutMs` replaces the policy's timeouts. */
  clientOptions(timeoutMs?: number): ConnectionOptions {
    const beginAttempt = (servers: number) => this.beginAttempt(servers);
    return {
      // The client waits by the wall clock, which may be set back at any time. An attempt that is due overrides it.
      reconnectDelayHandler: () =>
        this.clock.monotonic() - this.#attemptedMs >= this.#intervalMs ? Number.NEGATIVE_INFINITY : this.#intervalMs,
      // The client calls this on its options before each attempt, and reads their timeout afterwards.
      reconnectToServer(this: ConnectionOptions, pool) {
        const ownMs = beginAttempt(pool.length);
        this.timeout = timeoutMs ?? ownMs;
        return null;
      },
    };
  }
}
