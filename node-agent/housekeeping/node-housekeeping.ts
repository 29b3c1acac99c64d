/**
 * Prevents a node from running out of the resources that its pods need. The components that act are loaded lazily,
 * because most nodes never run short.
 */
import path from 'node:path';
import type { HousekeepingContext, Housekeeping } from '../node/lazy-housekeeping.js';
import type { PodWorker } from '../pod/pod-worker.js';
import type { Pressure } from '../node/pressure.js';
import { pulledImagesFile } from './housekeeping-files.js';
import type { Evictor } from './evictor.js';
import type { GracefulShutdown } from './graceful-shutdown.js';
import type { ImageManager } from './image-manager.js';
import { FileText, type PersistedText } from './persisted-text.js';
import { LinuxGauge, type MachineGauge } from './machine-gauge.js';
import { hasStorageLimit } from './storage-limits.js';
import { type Shortage, shortagesOf, type Threshold } from './thresholds.js';
import { TrashCleaner } from './trash-cleaner.js';
import type { ImageGcPolicy } from './unused-images.js';

export interface HousekeepingOptions {
  /** The agent's data directory. */
  readonly dataDirectory: string;
  readonly images: ImageGcPolicy;
  readonly thresholds: readonly Threshold[];
  /** Prints a line for the user. */
  readonly print: (line: string) => void;
  /** How long a shutdown waits for pods. Undefined disables graceful node shutdown. */
  readonly shutdownSeconds?: number | undefined;
  /** Containers run on another machine than the agent. */
  readonly isEngineElsewhere?: boolean;
  readonly gauge?: MachineGauge;
  /** Persists the list of pulled images. Defaults to a file in the data directory. */
  readonly imageList?: PersistedText;
  /**
   * How long a pressure condition stays set after the shortage is over, to prevent flapping. The kubelet's
   * evictionPressureTransitionPeriod.
   */
  readonly pressureTransitionMs?: number;
}

const INTERVAL_MS = 10_000;
/** The interval while an evicted pod is still terminating. */
const EVICTING_INTERVAL_MS = 1_000;
const EVICTION_WAIT_MS_MAX = 30_000;
const PRESSURE_TRANSITION_MS = 300_000;

export class NodeHousekeeping implements Housekeeping {
  readonly #gauge: MachineGauge;
  readonly #imageList: PersistedText;
  readonly #trash: TrashCleaner;
  /** When each pressure was last observed. */
  readonly #pressures = new Map<Pressure, number>();
  #images: Promise<ImageManager> | undefined;
  #evictor: Promise<Evictor> | undefined;
  #shutdown: GracefulShutdown | undefined;
  #evicting: { readonly actors: readonly PodWorker[]; readonly untilMs: number } | undefined;

  constructor(
    private readonly options: HousekeepingOptions,
    private readonly agent: HousekeepingContext,
  ) {
    this.#trash = new TrashCleaner(agent);
    this.#gauge = options.gauge ?? new LinuxGauge(options.isEngineElsewhere);
    this.#imageList = options.imageList ?? new FileText(path.join(options.dataDirectory, pulledImagesFile));
  }

  async recordPull(name: string, id: string, previousId: string | undefined, by?: string): Promise<void> {
    await (await this.#getImageManager()).recordPull(name, id, previousId, by);
  }

  async requiredCredentials(name: string, id: string): Promise<readonly string[] | undefined> {
    return this.#hasImages ? (await this.#getImageManager()).requiredCredentials(name, id) : undefined;
  }

  stop(): void {
    this.#shutdown?.stop();
  }

  async runOnce(): Promise<number> {
    const { clock, logger } = this.agent;
    if (this.options.shutdownSeconds && !this.#shutdown) await this.#holdShutdown(this.options.shutdownSeconds);
    void this.#trash.sweep(); // Erasing a large volume must not delay an eviction for memory.
    this.agent.sizes
      ?.keepCurrent()
      .catch((error: Error) => logger.warn({ error: error.message }, 'failed to measure volumes'));
    if (this.#evicting && this.#isEvictionPending(await this.#getEvictor())) return EVICTING_INTERVAL_MS;
    try {
      const evicted = await this.#check();
      if (evicted.length === 0) return INTERVAL_MS;
      this.#evicting = { actors: evicted, untilMs: clock.monotonic() + EVICTION_WAIT_MS_MAX };
      return EVICTING_INTERVAL_MS;
    } catch (error) {
      logger.warn({ error: (error as Error).message }, 'failed to check the node for resource pressure');
      return INTERVAL_MS;
    }
  }

  async #check(): Promise<readonly PodWorker[]> {
    const shortages = await this.#shortages();
    if (this.#hasImages) await (await this.#getImageManager()).collectGarbage();
    const hasLimits = [...this.agent.pods()].some(({ pod }) => hasStorageLimit(pod));
    // An evictor that is loaded may have paused pods.
    if (!hasLimits && shortages.length === 0 && !this.#evictor) return [];
    return (await this.#getEvictor()).run(shortages);
  }

  /** Also updates the node's pressure conditions. */
  async #shortages(): Promise<readonly Shortage[]> {
    const { machine, clock } = this.agent;
    const { dataDirectory, thresholds, pressureTransitionMs = PRESSURE_TRANSITION_MS } = this.options;
    const shortages = shortagesOf(thresholds, await this.#gauge.observe(dataDirectory, machine.imageDirectory));
    const nowMs = clock.monotonic();
    for (const { pressure } of shortages) this.#pressures.set(pressure, nowMs);
    for (const [pressure, seenMs] of this.#pressures)
      if (nowMs - seenMs >= pressureTransitionMs) this.#pressures.delete(pressure);
    machine.pressures = [...this.#pressures.keys()];
    return shortages;
  }

  /** An evicted pod needs a moment to release its resources. */
  #isEvictionPending(evictor: Evictor): boolean {
    const { actors, untilMs } = this.#evicting ?? { actors: [], untilMs: 0 };
    const isLeaving = this.agent.clock.monotonic() < untilMs && actors.some((actor) => !evictor.hasReleased(actor));
    if (!isLeaving) this.#evicting = undefined;
    return isLeaving;
  }

  get #hasImages(): boolean {
    return this.#images !== undefined || this.#imageList.exists();
  }

  async #holdShutdown(seconds: number): Promise<void> {
    const [{ GracefulShutdown: Shutdown }, { Logind }] = await Promise.all([
      import('./graceful-shutdown.js'),
      import('./logind.js'),
    ]);
    this.#shutdown = new Shutdown({ agent: this.agent, locks: new Logind(), seconds });
    await this.#shutdown.start().catch(({ message }: Error) => {
      this.options.print(
        `Graceful node shutdown is disabled: failed to configure the shutdown delay in systemd (${message.trim()})`,
      );
    });
  }

  #getImageManager(): Promise<ImageManager> {
    return (this.#images ??= import('./image-manager.js').then(
      ({ ImageManager: Keeper }) =>
        new Keeper({
          agent: this.agent,
          list: this.#imageList,
          gcPolicy: this.options.images,
          disk: async () => {
            const { dataDirectory } = this.options;
            const seen = await this.#gauge.observe(dataDirectory, this.agent.machine.imageDirectory);
            return seen['imagefs.available'];
          },
        }),
    ));
  }

  #getEvictor(): Promise<Evictor> {
    return (this.#evictor ??= import('./evictor.js').then(
      ({ Evictor: Loaded }) =>
        new Loaded({
          agent: this.agent,
          // The list of images is read from disk only under disk pressure.
          images: { removeUnused: async (which) => (await this.#getImageManager()).cleaner.removeUnused(which) },
          gauge: this.#gauge,
          hasImageDisk: () => this.#gauge.hasImageDisk(this.options.dataDirectory, this.agent.machine.imageDirectory),
          shortages: () => this.#shortages(),
        }),
    ));
  }
}
