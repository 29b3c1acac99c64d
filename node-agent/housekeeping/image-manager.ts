/** Tracks the images that this agent pulled and periodically runs image garbage collection. */
import type { HousekeepingContext } from '../node/lazy-housekeeping.js';
import { ImageCleaner } from './image-cleaner.js';
import type { PersistedText } from './persisted-text.js';
import { PulledImages } from './pulled-images.js';
import type { Observed } from './thresholds.js';
import type { ImageGcPolicy } from './unused-images.js';

export interface ImageManagerDependencies {
  readonly agent: HousekeepingContext;
  /** Persists the list of pulled images. */
  readonly list: PersistedText;
  readonly gcPolicy: ImageGcPolicy;
  /** Returns undefined if the images are on another machine. */
  readonly disk: () => Promise<Observed | undefined>;
}

/** The same interval as the kubelet's. */
const CLEANED_EVERY_MS = 300_000;

export class ImageManager {
  readonly cleaner: ImageCleaner;
  readonly #pulled: PulledImages;
  #cleanedMs = Number.NEGATIVE_INFINITY;
  /** The first failure gets no Event, since the machine may still be starting. */
  #hasFailed = false;

  constructor(private readonly deps: ImageManagerDependencies) {
    const { agent, list } = deps;
    this.#pulled = new PulledImages(list, agent.clock);
    this.cleaner = new ImageCleaner({ ...agent, ...deps, pulled: this.#pulled });
  }

  recordPull(name: string, id: string, previousId: string | undefined, by?: string): Promise<void> {
    return this.#pulled.recordPull(name, id, previousId, by);
  }

  requiredCredentials(name: string, id: string): Promise<readonly string[] | undefined> {
    return this.#pulled.requiredCredentials(name, id);
  }

  /** Runs garbage collection if it is due. */
  async collectGarbage(): Promise<void> {
    const { clock, event, logger } = this.deps.agent;
    const nowMs = clock.monotonic();
    if (nowMs - this.#cleanedMs < CLEANED_EVERY_MS) return;
    this.#cleanedMs = nowMs;
    const reason = await this.cleaner.collectGarbage().catch((error: Error) => error);
    if (typeof reason === 'string') event('Warning', 'FreeDiskSpaceFailed', reason);
    const failure = typeof reason === 'string' ? reason : reason?.message;
    if (failure !== undefined) logger.warn({ error: failure }, 'image garbage collection failed');
    if (failure !== undefined && this.#hasFailed) event('Warning', 'ImageGCFailed', failure);
    this.#hasFailed = failure !== undefined;
  }
}
