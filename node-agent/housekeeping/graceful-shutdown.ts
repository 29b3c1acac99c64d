/** Ends a machine's pods before it goes down, the critical ones last: the kubelet's graceful node shutdown, in its words. */
import { sleep } from '../../runtime/process/clock.js';
import { isCritical } from '../../schemas/kinds/pod/pod-priority.js';
import type { CaredAgent } from '../node/late-care.js';
import { graceSecondsOf } from '../pod/pod-facts.js';
import type { PodActor } from '../pod/pod-actor.js';
import type { ShutdownLock, ShutdownLocks } from './logind.js';

export interface GracefulShutdownParts {
  readonly agent: CaredAgent;
  readonly locks: ShutdownLocks;
  /** What it may take in all. */
  readonly seconds: number;
}

const TERMINATED = {
  reason: 'Terminated',
  message: 'Pod was terminated in response to imminent node shutdown.',
  isDisruption: true,
} as const;

/** A shutdown may be called off; and a lock is had again once systemd has been restarted. */
const AGAIN_MS = 5_000;
const LOOK_MS = 100;
/** For the last statuses to reach the control plane. */
const TELLING_MS = 1_000;

export class GracefulShutdown {
  #lock: ShutdownLock | undefined;
  #isStopped = false;

  constructor(private readonly parts: GracefulShutdownParts) {}

  /** Throws where the machine can't be held back. */
  async start(): Promise<void> {
    await this.parts.locks.allow(this.parts.seconds);
    void this.#watch();
  }

  /** Pods run on, and nothing holds the machine back any more. */
  stop(): void {
    this.#isStopped = true;
    this.#lock?.release();
  }

  async #watch(): Promise<void> {
    const { agent, locks } = this.parts;
    while (!this.#isStopped) {
      const lock = (this.#lock = locks.take());
      // One that is kept for a while was had, which nobody can while the machine goes down.
      const had = agent.clock.after(AGAIN_MS, () => this.#setShuttingDown(false));
      const begins = await lock.begins.then(
        () => true,
        (error: Error) => agent.logger.warn({ error: error.message }, 'nothing holds a shutdown back'),
      );
      had.cancel();
      if (begins && !this.#isStopped) await this.#endPods();
      lock.release();
      await sleep(agent.clock, AGAIN_MS);
    }
  }

  #setShuttingDown(isShuttingDown: boolean): void {
    const { machine, event } = this.parts.agent;
    if (machine.isShuttingDown === isShuttingDown) return;
    machine.isShuttingDown = isShuttingDown;
    event('Normal', 'NodeShutdown', `Shutdown manager detected shutdown ${isShuttingDown ? 'event' : 'cancellation'}`);
  }

  /** Never rejects. What doesn't end in time is killed with the machine. */
  async #endPods(): Promise<void> {
    const { agent, seconds } = this.parts;
    this.#setShuttingDown(true);
    const criticalSeconds = Math.floor(seconds / 3);
    const active = [...agent.pods()].filter((actor) => actor.holdsResources);
    await this.#end(
      active.filter(({ pod }) => !isCritical(pod)),
      seconds - criticalSeconds,
    );
    await this.#end(
      active.filter(({ pod }) => isCritical(pod)),
      criticalSeconds,
    );
    await sleep(agent.clock, TELLING_MS);
  }

  async #end(actors: readonly PodActor[], seconds: number): Promise<void> {
    const { clock } = this.parts.agent;
    for (const actor of actors) actor.terminate(TERMINATED, Math.min(graceSecondsOf(actor.pod), seconds));
    const endMs = clock.monotonic() + seconds * 1_000;
    while (actors.some(({ stopped }) => !stopped) && clock.monotonic() < endMs) await sleep(clock, LOOK_MS);
  }
}
