/** Detects stalled pulls on containerd 1.6. CRI reports no progress, and later versions end such a pull themselves. */
import { type Clock, sleep } from '../../runtime/process/clock.js';
import type { CriClient } from './cri-client.js';
import { listDownloads } from './methods.js';

const POLLS_PER_LIMIT = 12;
const IMAGES_MAX = 1_000;

export class DownloadWatch {
  /** How many times in a row each image has stalled. */
  readonly #stalls = new Map<string, number>();

  constructor(
    private readonly client: Pick<CriClient, 'call'>,
    private readonly clock: Clock,
  ) {}

  /**
   * Resolves with the time without progress once the pull has stalled, or with undefined once `ended` aborts.
   *
   * containerd does not report which pull a download belongs to, and keeps abandoned ones, so a long extraction can look
   * like a stall. The limit therefore doubles with each stall of an image, which lets a later attempt finish.
   */
  async waitForStall(image: string, silenceMs: number, ended: AbortSignal): Promise<number | undefined> {
    const stalls = this.#stalls.get(image) ?? 0;
    const limitMs = silenceMs * 2 ** stalls;
    for (let [last, quietPolls] = ['', 0]; quietPolls < POLLS_PER_LIMIT;) {
      await sleep(this.clock, limitMs / POLLS_PER_LIMIT, ended).catch(() => {});
      const downloads = ended.aborted ? '' : await this.#describeDownloads();
      if (ended.aborted) return void this.#stalls.delete(image);
      [last, quietPolls] = [downloads, downloads !== '' && downloads === last ? quietPolls + 1 : 0];
    }
    if (this.#stalls.size >= IMAGES_MAX) this.#stalls.clear();
    this.#stalls.set(image, stalls + 1);
    return limitMs;
  }

  /** Returns an empty text if there are none, or if they cannot be listed. */
  async #describeDownloads(): Promise<string> {
    const reply = await this.client.call(listDownloads, {}).catch(() => undefined);
    return (reply?.items ?? [])
      .map(({ ref, offset }) => `${ref} ${offset}`)
      .sort()
      .join();
  }
}
