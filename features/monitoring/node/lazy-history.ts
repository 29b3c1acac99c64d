/** Samples the node's usage history periodically, and loads its code after startup. */
import type { Timer } from '../../../runtime/process/clock.js';
import { history, type HistoryRequest } from '../../../schemas/messages/history.js';
import type { HistoryDependencies, UsageHistory } from './history/usage-history.js';
import type { PodWorker } from '../../../node-agent/pod/pod-worker.js';
import type { NodeQueryHandler } from '../../../node-agent/node/node-queries.js';
import type { HostAccess } from '../../../node-agent/node/node-streams.js';

/** Delays the first sample so that it does not compete with startup. */
const FIRST_SAMPLE_MS = 3_000;
/** A sample at the boundary of two intervals would fall into either, and leave the other empty. */
const SAMPLE_OFFSET_MS = 2_000;
const RECORDS_PER_REPLY = 20;

export class LazyHistory {
  #history: Promise<UsageHistory<PodWorker>> | undefined;
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(
    private readonly host: Pick<HostAccess, 'usage'>,
    private readonly deps: HistoryDependencies<PodWorker>,
  ) {}

  start(afterMs = FIRST_SAMPLE_MS): void {
    if (!this.#isStopped) this.#timer = this.deps.clock.after(afterMs, () => void this.#record());
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#timer?.cancel();
    await this.#history?.then((loaded) => loaded.flush()).catch(() => {});
  }

  readonly query: NodeQueryHandler = async (request, send, signal) => {
    const items = await (await this.#loaded()).query(request as HistoryRequest, signal);
    for (let at = 0; at < items.length; at += RECORDS_PER_REPLY) await send(items.slice(at, at + RECORDS_PER_REPLY));
  };

  async #record(): Promise<void> {
    const { clock, logger } = this.deps;
    await this.#loaded()
      .then((loaded) => loaded.record())
      .catch((error: Error) => logger.debug({ error: error.message }, 'failed to sample resource usage'));
    // Samples are aligned with the wall clock, so that each step of a query has the same number of them.
    const intervalMs = history.sampleSeconds * 1_000;
    const remainingMs = intervalMs - ((clock.now() - SAMPLE_OFFSET_MS) % intervalMs);
    this.start(remainingMs < intervalMs / 3 ? remainingMs + intervalMs : remainingMs);
  }

  #loaded(): Promise<UsageHistory<PodWorker>> {
    return (this.#history ??= Promise.all([import('./history/usage-history.js'), this.host.usage()]).then(
      ([{ UsageHistory: History }, reader]) => new History(reader, this.deps),
    ));
  }
}
