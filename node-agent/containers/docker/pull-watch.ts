/** Distinguishes stalled pulls from queued ones. Docker downloads only a few layers at a time across all pulls. */
import type { Clock, Timer } from '../../../runtime/process/clock.js';
import { PULL_SILENCE_MS } from '../pull-error.js';

export interface PullProgress {
  readonly status?: string;
  /** The layer ID. */
  readonly id?: string;
  readonly progressDetail?: { readonly current?: number };
}

/** Docker can be silent for as long as it extracts a layer, and a new attempt would extract that layer from the start. */
const EXTRACTION_SILENCE_MS = 1_800_000;

/** Whether the pull has layers to extract, and none to download. */
function isExtracting(statuses: ReadonlySet<string>): boolean {
  const isDownloading = [...statuses].some((status) => /^(Downloading|Pulling fs layer|Retrying)/.test(status));
  return !isDownloading && (statuses.has('Extracting') || statuses.has('Download complete'));
}

export class PullWatch {
  /** The monotonic time at which any pull last reported progress with a layer. */
  #lastProgressMs = 0;

  constructor(private readonly clock: Clock) {}

  /** Watches one pull. Calls `stalled` once if it stalls before it finishes. */
  begin(stalled: () => void, silenceMs = PULL_SILENCE_MS): { onProgress(progress: PullProgress): void; stop(): void } {
    /** The last status of each layer. */
    const layers = new Map<string, string>();
    /** The last count of each layer and status. The containerd store repeats its lines while nothing arrives. */
    const counts = new Map<string, number>();
    let timer: Timer;
    const wait = (silentMs = silenceMs): void => {
      timer = this.clock.after(silenceMs, () => {
        const statuses = new Set(layers.values());
        const mayBeSilent = isExtracting(statuses) && silentMs < EXTRACTION_SILENCE_MS;
        if (mayBeSilent || !this.#isActive(statuses, silenceMs)) wait(silentMs + silenceMs);
        else stalled();
      });
    };
    wait();
    return {
      onProgress: ({ id, status = '', progressDetail }) => {
        const [line, count] = [`${id} ${status}`, progressDetail?.current ?? 0];
        // The first line has the tag as its ID, and may precede the request for the manifest.
        const isLayer = id !== undefined && !status.startsWith('Pulling from');
        if (isLayer) layers.set(id, status);
        if (counts.get(line) === count) return;
        counts.set(line, count);
        if (isLayer) this.#lastProgressMs = this.clock.monotonic();
        timer.cancel();
        wait();
      },
      stop: () => timer.cancel(),
    };
  }

  /**
   * Whether the pull is active rather than queued. Not every engine reports waiting layers; a layer then counts as
   * queued while other pulls make progress. So does a pull without layers: since Docker 29.7, manifests queue too.
   */
  #isActive(statuses: ReadonlySet<string>, silenceMs: number): boolean {
    // The pull's other layers may be waiting for this very download.
    if (statuses.has('Downloading')) return true;
    if (statuses.size === 0 || statuses.has('Pulling fs layer'))
      return this.clock.monotonic() - this.#lastProgressMs >= silenceMs;
    return !statuses.has('Waiting');
  }
}
