/**
 * Notices the exits of containers and sandboxes. It follows the runtime's events, or polls where there are none, as in
 * containerd 1.6 and by default in CRI-O.
 */
import { type Clock, sleep, type Timer } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import { BackOff } from '../../schemas/back-off.js';
import type { RuntimeEvent } from '../containers/container-runtime.js';
import { type Owner, ownerLabels } from '../containers/identity.js';
import type { CriContainers } from './containers.js';
import { CriClient, isUnimplemented } from './cri-client.js';
import { containerState, SANDBOX_READY } from './messages.js';
import { cri } from './methods.js';
import type { CriSandboxes } from './sandboxes.js';

export interface EventsDependencies {
  readonly socketPath: string;
  readonly owner: Owner;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly containers: Pick<CriContainers, 'known' | 'find'>;
  readonly sandboxes: Pick<CriSandboxes, 'known' | 'find'>;
  /** Called after each failure to reach the runtime. */
  readonly onOutage: () => Promise<void>;
}

const RESYNC_MS = 30_000;
const [RETRY_MIN_MS, RETRY_MAX_MS] = [250, 5_000];
/** Polls are frequent after a start, since many containers exit at once, and slow down to the kubelet's interval. */
const [POLL_MIN_MS, POLL_MAX_MS] = [50, 1_000];
/** Later types of event are stops and deletions. */
const STARTED_EVENT = 1;

export class CriEvents {
  readonly #client: CriClient;
  readonly #stopped = new AbortController();
  readonly #pollDelay = new BackOff(POLL_MIN_MS, POLL_MAX_MS);
  #wake: AbortController | undefined;
  #resyncTimer: Timer | undefined;

  constructor(
    private readonly deps: EventsDependencies,
    private readonly onEvent: (event: RuntimeEvent) => void,
    private readonly resync: () => void,
  ) {
    this.#client = new CriClient(deps.socketPath, deps.clock);
    void this.#follow();
    this.#resyncLater();
  }

  report(event: RuntimeEvent): void {
    if (this.#stopped.signal.aborted) return;
    if (event.kind === 'started') {
      this.#pollDelay.reset();
      this.#wake?.abort();
    }
    this.onEvent(event);
  }

  close(): void {
    this.#stopped.abort();
    this.#wake?.abort();
    this.#resyncTimer?.cancel();
    this.#client.close();
  }

  #resyncLater(): void {
    this.#resyncTimer = this.deps.clock.after(RESYNC_MS, () => {
      this.resync();
      this.#resyncLater();
    });
  }

  /** The stream cannot resume, so everything is listed again after a break. Containers keep running meanwhile. */
  async #follow(): Promise<void> {
    const { clock, logger, onOutage } = this.deps;
    const { signal } = this.#stopped;
    const backOff = new BackOff(RETRY_MIN_MS, RETRY_MAX_MS);
    for (let wasUnavailable = false; !signal.aborted; wasUnavailable = true) {
      let isConnected = false;
      try {
        await this.#client.call(cri.status, {});
        isConnected = true;
        backOff.reset();
        const listening = this.#listen();
        if (wasUnavailable) this.resync();
        await listening;
        await this.#poll();
      } catch (error) {
        if (signal.aborted) return;
        if (isConnected || !wasUnavailable)
          logger.warn(
            { reason: (error as Error).message },
            'lost the connection to the container runtime; reconnecting',
          );
      }
      await sleep(clock, backOff.next(), signal).catch(() => {});
      if (!signal.aborted) await onOutage();
    }
  }

  /** Resolves if the runtime has no events. */
  async #listen(): Promise<void> {
    await this.#client
      .listen(cri.events, {}, ({ id = '', type = 0 }) => void (type > STARTED_EVENT && this.#inspect(id)))
      .catch((error: Error) => (isUnimplemented(error) ? undefined : Promise.reject(error)));
  }

  async #poll(): Promise<void> {
    const { containers, sandboxes, owner, clock } = this.deps;
    const filter = (value: number) => ({ filter: { labels: ownerLabels(owner), state: { value } } });
    while (!this.#stopped.signal.aborted) {
      const expected = new Set([
        ...[...containers.known.values()].flatMap(({ id, state }) => (state === 'running' ? id : [])),
        ...[...sandboxes.known.values()].flatMap(({ sandbox }) => (sandbox.running ? sandbox.id : [])),
      ]);
      const lists = await Promise.all([
        this.#client.call(cri.listContainers, filter(containerState.running)),
        this.#client.call(cri.listSandboxes, filter(SANDBOX_READY)),
      ]);
      for (const { items = [] } of lists) for (const { id = '' } of items) expected.delete(id);
      await Promise.all(Array.from(expected, (id) => this.#inspect(id)));
      await sleep(clock, POLL_MIN_MS, this.#stopped.signal);
      this.#wake = new AbortController();
      await sleep(clock, this.#pollDelay.next() - POLL_MIN_MS, this.#wake.signal).catch(() => {});
    }
  }

  /** The driver reports whatever it finds changed. Never rejects: the next listing makes up for a failure. */
  async #inspect(id: string): Promise<void> {
    const { containers, sandboxes } = this.deps;
    if ((containers.known.get(id)?.state ?? 'exited') !== 'exited') await containers.find(id).catch(() => {});
    else if (sandboxes.known.get(id)?.sandbox.running) await sandboxes.find(id).catch(() => {});
  }
}
