/**
 * Prevents a node from running out of the resources that its pods need. The components that act are loaded lazily,
 * because most nodes never run short.
 */
import path from 'node:path';
import type { CaredAgent, MachineCare } from '../node/late-care.js';
import type { PodActor } from '../pod/pod-actor.js';
import type { Pressure } from '../node/pressure.js';
import { pulledImagesFile } from './care-files.js';
import type { Evictor } from './evictor.js';
import type { GracefulShutdown } from './graceful-shutdown.js';
import type { ImageKeeper } from './image-keeper.js';
import { FileText, type KeptText } from './kept-text.js';
import type { LogKeeper, LogKeeperParts } from './log-keeper.js';
import { LinuxGauge, type MachineGauge } from './machine-gauge.js';
import { hasStorageLimit } from './storage-limits.js';
import { type Shortage, shortagesOf, type Threshold } from './thresholds.js';
import type { ImageRoom } from './unused-images.js';

export interface UpkeepOptions {
  /** The agent's data directory. */
  readonly dataFolder: string;
  readonly images: ImageRoom;
  readonly thresholds: readonly Threshold[];
  /** Where to link container logs, and how to print notices. */
  readonly logs: Pick<LogKeeperParts, 'roots' | 'say'>;
  /** How long a shutdown waits for pods. Undefined disables graceful node shutdown. */
  readonly shutdownSeconds?: number | undefined;
  readonly gauge?: MachineGauge;
  /** Persists the list of pulled images. Defaults to a file in the data directory. */
  readonly imageList?: KeptText;
  /**
   * How long a pressure condition stays set after the shortage is over, to prevent flapping. The kubelet's
   * evictionPressureTransitionPeriod.
   */
  readonly toldMs?: number;
}

const LOOK_MS = 10_000;
/** The interval while an evicted pod is still terminating. */
const LEAVING_LOOK_MS = 1_000;
const LEAVING_MS_MAX = 30_000;
const TOLD_MS = 300_000;

export class MachineUpkeep implements MachineCare {
  readonly #gauge: MachineGauge;
  readonly #imageList: KeptText;
  /** When each pressure was last observed. */
  readonly #pressures = new Map<Pressure, number>();
  #images: Promise<ImageKeeper> | undefined;
  #evictor: Promise<Evictor> | undefined;
  #logs: Promise<LogKeeper> | undefined;
  #shutdown: GracefulShutdown | undefined;
  #following: Promise<void> = Promise.resolve();
  /** The last logged error about log links, to avoid repeating it. */
  #logsFailure: string | undefined;
  #leaving: { readonly actors: readonly PodActor[]; readonly untilMs: number } | undefined;

  constructor(
    private readonly options: UpkeepOptions,
    private readonly agent: CaredAgent,
  ) {
    this.#gauge = options.gauge ?? new LinuxGauge();
    this.#imageList = options.imageList ?? new FileText(path.join(options.dataFolder, pulledImagesFile));
  }

  async pulled(name: string, id: string, isNew: boolean, by?: string): Promise<void> {
    await (await this.#keeper()).pulled(name, id, isNew, by);
  }

  async neededFor(name: string, id: string): Promise<readonly string[] | undefined> {
    return this.#hasImages ? (await this.#keeper()).neededFor(name, id) : undefined;
  }

  /** Calls are serialized. */
  follow(): Promise<void> {
    this.#following = this.#following
      .then(async () => (await this.#logKeeper()).follow())
      .catch(({ message }: Error) => {
        if (message === this.#logsFailure) return;
        this.#logsFailure = message;
        this.agent.logger.warn({ error: message }, 'failed to link container logs for log collectors');
      });
    return this.#following;
  }

  stop(): void {
    this.#shutdown?.stop();
  }

  async look(): Promise<number> {
    const { clock, logger } = this.agent;
    if (this.options.shutdownSeconds && !this.#shutdown) await this.#holdShutdown(this.options.shutdownSeconds);
    if (this.#isSomebodyLeaving()) return LEAVING_LOOK_MS;
    try {
      const evicted = await this.#look();
      if (evicted.length === 0) return LOOK_MS;
      this.#leaving = { actors: evicted, untilMs: clock.monotonic() + LEAVING_MS_MAX };
      return LEAVING_LOOK_MS;
    } catch (error) {
      logger.warn({ error: (error as Error).message }, 'failed to check the node for resource pressure');
      return LOOK_MS;
    }
  }

  async #look(): Promise<readonly PodActor[]> {
    const [shortage] = await this.#shortages();
    if (this.#hasImages) await (await this.#keeper()).keepRoom();
    const hasLimits = [...this.agent.pods()].some(({ pod }) => hasStorageLimit(pod));
    if (!hasLimits && !shortage) return [];
    const evictor = await this.#loaded();
    const evicted = await evictor.holdLimits();
    return evicted.length > 0 || !shortage ? evicted : evictor.relieve(shortage);
  }

  /** Also updates the node's pressure conditions. */
  async #shortages(): Promise<readonly Shortage[]> {
    const { machine, clock } = this.agent;
    const { dataFolder, thresholds, toldMs = TOLD_MS } = this.options;
    const shortages = shortagesOf(thresholds, await this.#gauge.observe(dataFolder, machine.imageFolder));
    const nowMs = clock.monotonic();
    for (const { pressure } of shortages) this.#pressures.set(pressure, nowMs);
    for (const [pressure, seenMs] of this.#pressures) if (nowMs - seenMs >= toldMs) this.#pressures.delete(pressure);
    machine.pressures = [...this.#pressures.keys()];
    return shortages;
  }

  /** An evicted pod needs a moment to release its resources. */
  #isSomebodyLeaving(): boolean {
    const { actors, untilMs } = this.#leaving ?? { actors: [], untilMs: 0 };
    const isLeaving =
      this.agent.clock.monotonic() < untilMs && actors.some((actor) => !actor.hasLeftDisk && !actor.closed);
    if (!isLeaving) this.#leaving = undefined;
    return isLeaving;
  }

  get #hasImages(): boolean {
    return this.#images !== undefined || this.#imageList.isThere();
  }

  async #holdShutdown(seconds: number): Promise<void> {
    const [{ GracefulShutdown: Shutdown }, { Logind }] = await Promise.all([
      import('./graceful-shutdown.js'),
      import('./logind.js'),
    ]);
    this.#shutdown = new Shutdown({ agent: this.agent, locks: new Logind(), seconds });
    await this.#shutdown.start().catch(({ message }: Error) => {
      this.options.logs.say(
        `Graceful node shutdown is disabled: failed to configure the shutdown delay in systemd (${message.trim()})`,
      );
    });
  }

  #logKeeper(): Promise<LogKeeper> {
    const { agent, options } = this;
    return (this.#logs ??= import('./log-keeper.js').then(
      ({ LogKeeper: Keeper }) => new Keeper({ agent, ...options.logs }),
    ));
  }

  #keeper(): Promise<ImageKeeper> {
    return (this.#images ??= import('./image-keeper.js').then(
      ({ ImageKeeper: Keeper }) =>
        new Keeper({
          agent: this.agent,
          list: this.#imageList,
          room: this.options.images,
          disk: async () => {
            const { dataFolder } = this.options;
            const seen = await this.#gauge.observe(dataFolder, this.agent.machine.imageFolder);
            return seen['imagefs.available'];
          },
        }),
    ));
  }

  #loaded(): Promise<Evictor> {
    return (this.#evictor ??= import('./evictor.js').then(
      ({ Evictor: Loaded }) =>
        new Loaded({
          agent: this.agent,
          // The list of images is read from disk only under disk pressure.
          images: { removeUnused: async () => (await this.#keeper()).cleaner.removeUnused() },
          gauge: this.#gauge,
          hasImageDisk: () => this.#gauge.hasImageDisk(this.options.dataFolder, this.agent.machine.imageFolder),
          shortages: () => this.#shortages(),
        }),
    ));
  }
}
