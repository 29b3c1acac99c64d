/** Loads the node's housekeeping lazily, so that it does not delay startup. */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { ContainerRuntime } from '../containers/container-runtime.js';
import type { Machine } from './machine.js';
import type { HostAccess } from './node-streams.js';
import type { PodServices } from '../pod/pod-services.js';
import type { PodWorker } from '../pod/pod-worker.js';
import type { LazyTrash } from '../volumes/lazy-trash.js';
import type { VolumeSizes } from '../volumes/volume-sizes.js';

/** What housekeeping needs from the agent. */
export interface HousekeepingContext {
  readonly nodeName: string;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly runtime: ContainerRuntime;
  readonly machine: Machine;
  readonly host?: HostAccess | undefined;
  readonly workMetrics?: PodServices['workMetrics'];
  readonly pods: () => Iterable<PodWorker>;
  /** Deletes archived logs until this fraction of them is left. */
  readonly shrinkLogs?: (fraction: number) => Promise<void>;
  readonly trash?: LazyTrash | undefined;
  readonly sizes?: VolumeSizes | undefined;
  /** See `UnclaimedVolumes.reconcile`. */
  readonly reconcileUnclaimed?: () => Promise<void> | undefined;
  /** Whether the control plane answers a request now. A node notices a lost link only at its next heartbeat. */
  readonly reachesControlPlane: (budgetMs: number) => Promise<boolean>;
  /** Whether the control plane confirms that another node has room for the pod's replacement. Never rejects. */
  readonly canReplacePod: (worker: PodWorker, budgetMs: number) => Promise<boolean>;
  /** Persists a pod's current status on the node. Never rejects. */
  readonly saveStatus: (worker: PodWorker) => Promise<void>;
  readonly podEvent: PodServices['event'];
  /** Records an Event about the node. */
  readonly event: (type: 'Normal' | 'Warning', reason: string, message: string) => void;
}

export interface Housekeeping {
  /** Stops housekeeping. Pods keep running. */
  stop(): void;
  /** Runs one housekeeping pass and returns the delay until the next, in milliseconds. Never rejects. */
  runOnce(): Promise<number>;
  /**
   * Records an image pull. `previousId` is the image that had this name before. Rejects if the record cannot be persisted.
   */
  recordPull(name: string, id: string, previousId: string | undefined, by?: string): Promise<void>;
  /**
   * Returns the hashes of credentials, one of which a pod needs to use a local image, or undefined if it needs none.
   * Rejects if that cannot be determined.
   */
  requiredCredentials(name: string, id: string): Promise<readonly string[] | undefined>;
}

export type LoadHousekeeping = (agent: HousekeepingContext) => Promise<Housekeeping>;

/** Delays the first pass so that it does not compete with startup. */
const FIRST_RUN_MS = 2_000;
/** The retry delay after the module failed to load. */
const RETRY_MS = 60_000;

export class LazyHousekeeping {
  #housekeeping: Promise<Housekeeping> | undefined;
  #timer: Timer | undefined;
  #stopped = false;

  constructor(
    private readonly open: LoadHousekeeping,
    private readonly agent: HousekeepingContext,
  ) {}

  start(): void {
    this.#schedule(FIRST_RUN_MS);
  }

  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
    this.agent.sizes?.stop();
    this.#housekeeping?.then((housekeeping) => housekeeping.stop()).catch(() => {});
  }

  async recordPull(name: string, id: string, previousId: string | undefined, by?: string): Promise<void> {
    await (await this.#loaded()).recordPull(name, id, previousId, by);
  }

  async requiredCredentials(name: string, id: string): Promise<readonly string[] | undefined> {
    return (await this.#loaded()).requiredCredentials(name, id);
  }

  /**
   * Rejects if the module cannot be loaded. Pods wait for it, because an image's credentials must be verified before
   * use.
   */
  #loaded(): Promise<Housekeeping> {
    return (this.#housekeeping ??= this.open(this.agent).catch((error: Error) => {
      this.#housekeeping = undefined;
      throw error;
    }));
  }

  #schedule(ms: number): void {
    this.#timer = this.agent.clock.after(ms, () => void this.#run());
  }

  async #run(): Promise<void> {
    const nextMs = await this.#loaded()
      .then((housekeeping) => housekeeping.runOnce())
      .catch((error: Error) => {
        this.agent.logger.warn({ error: error.message }, 'failed to run node housekeeping; will retry');
        return RETRY_MS;
      });
    if (!this.#stopped) this.#schedule(nextMs);
  }
}
