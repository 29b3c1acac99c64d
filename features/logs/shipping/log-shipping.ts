/** Follows the list of sinks that heartbeat replies announce. A node without sinks loads and sends nothing. */
import type { Bus } from '../../../bus/bus.js';
import type { ConnectEngine } from '../engines/connect-engine.js';
import type { Clock } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import type { Random } from '../../../runtime/process/random.js';
import type { LogReader } from '../archive/log-archive.js';
import type { Shippers } from './shippers.js';
import type { SavedCursors } from './sink-cursors.js';
import type { Saved } from '../../../node-agent/node/site-store.js';
import type { UpLink } from '../../../node-agent/node/up-link.js';

export interface LogShippingDependencies {
  readonly nodeName: string;
  readonly link: Pick<UpLink, 'ask'>;
  readonly logs: LogReader;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Without it, a restarted agent sends its whole archive again. */
  readonly sinkCursors?: Saved<SavedCursors> | undefined;
  /** Replaces the network in the simulation. */
  readonly connectEngine?: ConnectEngine | undefined;
}

export class LogShipping {
  #shippers: Shippers | undefined;
  /** Identifies the sinks in use. */
  #digest: string | undefined;
  #isUpdating = false;
  #isStopped = false;

  constructor(private readonly deps: LogShippingDependencies) {}

  /**
   * Call after each heartbeat. A reply has no digest if there are no sinks, but also if the host is of an earlier
   * release or has just started, so cursors are kept.
   */
  handleDigest(digest: string | undefined): void {
    if (digest === this.#digest || this.#isUpdating || this.#isStopped) return;
    if (digest === undefined) {
      this.#digest = undefined;
      return this.#shippers?.update([]);
    }
    this.#isUpdating = true;
    this.#update()
      .catch((error: Error) => this.deps.logger.warn({ error: error.message }, 'failed to read the log sinks'))
      .finally(() => (this.#isUpdating = false));
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#shippers?.stop();
  }

  async #update(): Promise<void> {
    this.#shippers ??= await (await import('./shippers.js')).Shippers.open(this.deps);
    const { digest, sinks, uids } = await this.deps.link.ask('logSinks', {});
    if (this.#isStopped) return;
    this.#shippers.update(sinks, uids);
    this.#digest = digest;
  }
}
