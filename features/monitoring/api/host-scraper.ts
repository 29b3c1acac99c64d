/** Finds the cluster's hosts and scrapes them over the bus, because hosts listen on no port. */
import { AskTimeoutError, type Bus, NoResponderError } from '../../../bus/bus.js';
import { metricsHostsSubject, metricsHostSubject } from '../../../bus/subjects.js';
import { metricsAsk } from '../../../runtime/metrics/monitoring-call.js';
import type { Clock } from '../../../runtime/process/clock.js';
import { ServiceUnavailableError } from '../../../schemas/errors.js';

const GATHER_MS = 1_000;
const SCRAPE_MS = 10_000;
/** A host that stops responding remains a target for this long, so that an alert can report it as down. */
const REMEMBER_MS = 900_000;

export class HostScraper {
  readonly #seenMs = new Map<string, number>();

  constructor(
    private readonly bus: Bus,
    private readonly clock: Clock,
  ) {}

  /** Lists the hosts that have responded recently. */
  async names(): Promise<string[]> {
    const ask = metricsAsk('name', {}, GATHER_MS);
    const replies = await this.bus.gather(metricsHostsSubject, ask, Number.POSITIVE_INFINITY);
    const nowMs = this.clock.monotonic();
    for (const reply of replies) if (reply.kind === 'answer') this.#seenMs.set(String(reply.answer), nowMs);
    for (const [name, seenMs] of this.#seenMs) if (nowMs - seenMs > REMEMBER_MS) this.#seenMs.delete(name);
    return [...this.#seenMs.keys()].sort();
  }

  /** Throws ServiceUnavailableError if the host does not respond. */
  async ask(host: string, method: 'host' | 'scheduler' | 'controllers' | 'monitoring'): Promise<unknown> {
    const silent = () => new ServiceUnavailableError(`host ${JSON.stringify(host)} is not responding`);
    if (!/^[\w.-]{1,253}$/.test(host)) throw silent(); // Other characters have a meaning in subjects.
    return this.bus.ask(metricsHostSubject(host), metricsAsk(method, {}, SCRAPE_MS)).catch((error: Error) => {
      throw error instanceof NoResponderError || error instanceof AskTimeoutError ? silent() : error;
    });
  }
}
