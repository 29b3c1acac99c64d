/** Loads the node's housekeeping lazily, so that it does not delay startup. */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { ContainerRuntime } from '../containers/container-runtime.js';
import type { Machine } from './machine.js';
import type { HostAccess } from './node-streams.js';
import type { PodActor } from '../pod/pod-actor.js';

/** What housekeeping needs from the agent. */
export interface CaredAgent {
  readonly nodeName: string;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly runtime: ContainerRuntime;
  readonly machine: Machine;
  readonly host?: HostAccess | undefined;
  readonly pods: () => Iterable<PodActor>;
  /** Records an Event about the node. */
  readonly event: (type: 'Normal' | 'Warning', reason: string, message: string) => void;
}

export interface MachineCare {
  /** Stops housekeeping. Pods keep running. */
  stop(): void;
  /** Runs one housekeeping pass and returns the delay until the next, in milliseconds. Never rejects. */
  look(): Promise<number>;
  /** Called after pods or their containers have been added or removed. Never rejects. */
  follow(): Promise<void>;
  /**
   * Records an image pull. `isNew` means that no image had this name before. Rejects if the record cannot be persisted.
   */
  pulled(name: string, id: string, isNew: boolean, by?: string): Promise<void>;
  /**
   * Returns the hashes of credentials, one of which a pod needs to use a local image, or undefined if it needs none.
   * Rejects if that cannot be determined.
   */
  neededFor(name: string, id: string): Promise<readonly string[] | undefined>;
}

export type OpenCare = (agent: CaredAgent) => Promise<MachineCare>;

/** Delays the first pass so that it does not compete with startup. */
const FIRST_LOOK_MS = 2_000;
const FOLLOW_MS = 500;
/** The retry delay after the module failed to load. */
const AGAIN_MS = 60_000;

export class LateCare {
  #care: Promise<MachineCare> | undefined;
  #timer: Timer | undefined;
  #following: Timer | undefined;
  #stopped = false;

  constructor(
    private readonly open: OpenCare,
    private readonly agent: CaredAgent,
  ) {}

  start(): void {
    this.#lookIn(FIRST_LOOK_MS);
  }

  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
    this.#following?.cancel();
    this.#care?.then((care) => care.stop()).catch(() => {});
  }

  /** Schedules a sync. Changes that happen together are batched. */
  changed(): void {
    if (this.#stopped) return;
    this.#following ??= this.agent.clock.after(FOLLOW_MS, () => {
      this.#following = undefined;
      this.#loaded()
        .then((care) => care.follow())
        .catch(() => {}); // The next pass logs the error.
    });
  }

  async pulled(name: string, id: string, isNew: boolean, by?: string): Promise<void> {
    await (await this.#loaded()).pulled(name, id, isNew, by);
  }

  async neededFor(name: string, id: string): Promise<readonly string[] | undefined> {
    return (await this.#loaded()).neededFor(name, id);
  }

  /**
   * Rejects if the module cannot be loaded. Pods wait for it, because an image's credentials must be verified before
   * use.
   */
  #loaded(): Promise<MachineCare> {
    return (this.#care ??= this.open(this.agent).catch((error: Error) => {
      this.#care = undefined;
      throw error;
    }));
  }

  #lookIn(ms: number): void {
    this.#timer = this.agent.clock.after(ms, () => void this.#look());
  }

  async #look(): Promise<void> {
    const nextMs = await this.#loaded()
      .then((care) => care.look())
      .catch((error: Error) => {
        this.agent.logger.warn({ error: error.message }, 'failed to run node housekeeping; will retry');
        return AGAIN_MS;
      });
    if (!this.#stopped) this.#lookIn(nextMs);
  }
}
