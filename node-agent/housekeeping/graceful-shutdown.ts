/**
 * Terminates a node's pods before the machine shuts down, critical pods last. Mirrors the kubelet's graceful node
 * shutdown and its messages. Offline, the pods are paused instead, and run again after the boot.
 */
import { sleep } from '../../runtime/process/clock.js';
import { isCritical } from '../../schemas/kinds/pod/pod-priority.js';
import type { HousekeepingContext } from '../node/lazy-housekeeping.js';
import { graceSecondsOf } from '../pod/pod-facts.js';
import type { PodWorker } from '../pod/pod-worker.js';
import { failOrPause } from './fail-or-pause.js';
import type { ShutdownLock, ShutdownLocks } from './logind.js';

export interface GracefulShutdownDependencies {
  readonly agent: HousekeepingContext;
  readonly locks: ShutdownLocks;
  /** The total time allowed for the shutdown. */
  readonly seconds: number;
}

const TERMINATED = {
  reason: 'Terminated',
  message: 'Pod was terminated in response to imminent node shutdown.',
  isDisruption: true,
} as const;

/** The delay before taking the lock again. A shutdown can be cancelled, and the lock is lost when systemd restarts. */
const RETRY_MS = 5_000;
const POLL_MS = 100;
/** Time for the final statuses to reach the control plane. */
const REPORT_MS = 1_000;

export class GracefulShutdown {
  #lock: ShutdownLock | undefined;
  #isStopped = false;

  constructor(private readonly deps: GracefulShutdownDependencies) {}

  /** Throws if the shutdown cannot be delayed. */
  async start(): Promise<void> {
    await this.deps.locks.allow(this.deps.seconds);
    void this.#watch();
  }

  /** Releases the inhibitor lock and leaves pods running. */
  stop(): void {
    this.#isStopped = true;
    this.#lock?.release();
  }

  async #watch(): Promise<void> {
    const { agent, locks } = this.deps;
    while (!this.#isStopped) {
      const lock = (this.#lock = locks.acquire());
      // The lock cannot be acquired during a shutdown, so holding it for a while means that the shutdown was cancelled.
      const timer = agent.clock.after(RETRY_MS, () => this.#setShuttingDown(false));
      const begins = await lock.started.then(
        () => true,
        (error: Error) =>
          agent.logger.warn({ error: error.message }, 'failed to hold the shutdown inhibitor lock; will retry'),
      );
      timer.cancel();
      if (begins && !this.#isStopped) await this.#terminatePods();
      lock.release();
      await sleep(agent.clock, RETRY_MS);
    }
  }

  #setShuttingDown(isShuttingDown: boolean): void {
    const { machine, event, pods } = this.deps.agent;
    if (machine.isShuttingDown === isShuttingDown) return;
    machine.isShuttingDown = isShuttingDown;
    event('Normal', 'NodeShutdown', `Shutdown manager detected shutdown ${isShuttingDown ? 'event' : 'cancellation'}`);
    if (!isShuttingDown) for (const actor of pods()) actor.resume();
  }

  /** Never rejects. Pods that do not stop in time are killed with the machine. */
  async #terminatePods(): Promise<void> {
    const { agent, seconds } = this.deps;
    this.#setShuttingDown(true);
    const criticalSeconds = Math.floor(seconds / 3);
    const active = [...agent.pods()].filter((actor) => actor.holdsResources);
    await this.#terminate(
      active.filter(({ pod }) => !isCritical(pod)),
      seconds - criticalSeconds,
    );
    await this.#terminate(
      active.filter(({ pod }) => isCritical(pod)),
      criticalSeconds,
    );
    await sleep(agent.clock, REPORT_MS);
  }

  async #terminate(actors: readonly PodWorker[], seconds: number): Promise<void> {
    const { agent } = this.deps;
    const { clock } = agent;
    const paused = new Set<PodWorker>();
    for (const actor of actors) {
      const graceSeconds = Math.min(graceSecondsOf(actor.pod), seconds);
      const fail = () => actor.terminate(TERMINATED, graceSeconds);
      const stop = { message: 'The node is shutting down.', graceSeconds, fail };
      void failOrPause(agent, actor, stop).then((isPaused) => isPaused && paused.add(actor));
    }
    const endMs = clock.monotonic() + seconds * 1_000;
    const isStopping = (actor: PodWorker) => !actor.stopped && !paused.has(actor);
    while (actors.some(isStopping) && clock.monotonic() < endMs) await sleep(clock, POLL_MS);
  }
}
