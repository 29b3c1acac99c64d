/** Keeps a holder running and up to date, from the node's first pod on. */
import type { Timer } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import { BackOff } from '../../../schemas/back-off.js';
import type { Holder, HolderOptions } from './holder.js';
import type { StandbySettings } from './standby-state.js';

export interface StandbyDependencies extends HolderOptions {
  readonly logger: Logger;
  readonly hasPods: () => boolean;
  readonly settings: () => StandbySettings;
}

/** A pod that starts less than this before the agent is killed may be unable to use aliases until the agent is back. */
const UPDATE_MS = 1_000;
const RETRY_MS_MAX = 600_000;

export class DnsStandby {
  readonly #backOff = new BackOff(UPDATE_MS, RETRY_MS_MAX);
  #holder: Holder | undefined;
  #timer: Timer | undefined;
  #round: Promise<void> | undefined;

  constructor(private readonly deps: StandbyDependencies) {}

  /** Resolves after the first update. Never rejects. */
  start(): Promise<void> {
    this.#round = this.#update().then((isDone) => {
      this.#timer = this.deps.clock.after(isDone ? UPDATE_MS : this.#backOff.next(), () => void this.start());
    });
    return this.#round;
  }

  /** Stops updating. Returns whether the standby server has taken over. */
  async handOver(): Promise<boolean> {
    await this.#round;
    this.#timer?.cancel();
    await this.#update();
    return (await this.#holder?.handOver()) ?? false;
  }

  async #update(): Promise<boolean> {
    const { hasPods, settings, logger } = this.deps;
    try {
      if (this.#holder?.isRunning) this.#holder.update(settings(), hasPods());
      else if (hasPods()) {
        this.#holder = await (await import('./holder.js')).Holder.start(this.deps);
        this.#holder.update(settings(), true);
        if (!(await this.#holder.held())) throw new Error('the process does not respond');
        this.#backOff.reset();
      }
      return true;
    } catch (error) {
      const message = 'failed to start the DNS holder, so names will not resolve while the agent is stopped';
      logger.warn({ error: (error as Error).message }, message);
      return false;
    }
  }
}
