/**
 * Detects that an agent's connection is dead. Any received byte is a sign of life, because on a slow link a pong can
 * wait a long time behind data. There are no periodic pings: the agent's heartbeats test the connection, and a ping
 * follows only if something was sent and nothing came back. A slow heartbeat therefore makes an idle link cheap.
 */
import type { BusClock, BusTimer } from '../ports.js';
import { natsLimits } from './limits.js';

export interface LivenessDependencies {
  readonly clock: BusClock;
  /** How long to wait for a response before pinging, and the least time to wait for the pong. */
  readonly probeMs: number;
  /** A counter that changes whenever bytes arrive, even in the middle of a message. */
  readonly receivedBytes: () => number;
  /** Resolves when the pong arrives. */
  readonly ping: () => Promise<void>;
  readonly onDead: () => void;
}

/** TCP doubles its timeout each time that it loses the same packet. This many round trips cover three such losses. */
const STALL_ROUND_TRIPS = 30;
/** Longer samples measure a queue or a slow responder, and not the link. */
const ROUND_TRIP_MAX_MS = 3_000;
/** Silence is counted in steps, so that a pause of this process does not count as silence of the server. */
const STEPS = 5;

export class Liveness {
  #timer: BusTimer | undefined;
  #state: 'stopped' | 'idle' | 'waiting' | 'probing' = 'stopped';
  #sentMs = 0;
  #roundTripMs: number | undefined;

  constructor(private readonly dependencies: LivenessDependencies) {}

  /** Starts to watch a new connection. */
  start(): void {
    this.#roundTripMs = undefined;
    this.#waitWhileIdle();
  }

  stop(): void {
    this.#timer?.cancel();
    this.#state = 'stopped';
  }

  recordSent(): void {
    if (this.#state !== 'idle') return;
    this.#state = 'waiting';
    this.#sentMs = this.dependencies.clock.monotonic();
    this.#afterSilence(this.dependencies.probeMs, () => this.#probe());
  }

  /** Records a complete message or a pong. */
  recordReceived(): void {
    if (this.#state !== 'waiting' && this.#state !== 'probing') return;
    const sampleMs = Math.min(ROUND_TRIP_MAX_MS, this.dependencies.clock.monotonic() - this.#sentMs);
    this.#roundTripMs = ((this.#roundTripMs ?? sampleMs) * 3 + sampleMs) / 4;
    this.#waitWhileIdle();
  }

  #waitWhileIdle(): void {
    this.#state = 'idle';
    this.#afterSilence(natsLimits.agentIdlePingMs, () => this.#probe());
  }

  #probe(): void {
    const { clock, probeMs, ping, onDead } = this.dependencies;
    this.#state = 'probing';
    this.#sentMs = clock.monotonic();
    const limitMs = Math.min(natsLimits.agentSilenceMaxMs, probeMs + STALL_ROUND_TRIPS * (this.#roundTripMs ?? 0));
    const step = (left: number): void => {
      if (left > 0) return this.#afterSilence(limitMs / STEPS, () => step(left - 1));
      this.stop();
      onDead();
    };
    step(STEPS);
    ping().then(
      () => this.recordReceived(),
      () => {}, // The connection was lost, which stops this watch.
    );
  }

  /** Calls `onSilence` if no byte arrives within `ms`. */
  #afterSilence(ms: number, onSilence: () => void): void {
    const { clock, receivedBytes } = this.dependencies;
    const before = receivedBytes();
    this.#timer?.cancel();
    this.#timer = clock.after(ms, () => {
      if (receivedBytes() === before) onSilence();
      else if (this.#state === 'idle') this.#waitWhileIdle();
      else {
        // A long message is arriving, and may yet be cut off.
        this.#state = 'waiting';
        this.#afterSilence(this.dependencies.probeMs, () => this.#probe());
      }
    });
  }
}
