/**
 * Resolves the names of NATS servers. The client gives a lookup only the connect timeout, which the resolver uses up if
 * its first name server is down. So the first lookup precedes the attempt, and later an earlier answer stands in.
 */
import { lookup } from 'node:dns/promises';
import type { BusClock } from '../ports.js';

/** Far above a usual lookup, and below the connect timeout. */
const SLOW_LOOKUP_MS = 1_000;
/** The resolver waits 5 s for each name server that is down, and has at most three. */
const FIRST_LOOKUP_MAX_MS = 20_000;

type Timers = Pick<BusClock, 'after'>;

const systemTimers: Timers = {
  after(ms, fn) {
    const timer = setTimeout(fn, ms);
    return { cancel: () => clearTimeout(timer) };
  },
};

const lookUpAll = async (hostname: string): Promise<string[]> =>
  (await lookup(hostname, { all: true })).map(({ address }) => address);

export class HostAddresses {
  /** Has one entry for each name that was configured, or that a server has advertised. */
  readonly #latest = new Map<string, string[]>();

  constructor(
    private readonly lookUp = lookUpAll,
    private readonly timers = systemTimers,
  ) {}

  resolve(hostname: string): Promise<string[]> {
    const earlier = this.#latest.get(hostname);
    const current = this.lookUp(hostname).then((addresses) => {
      this.#latest.set(hostname, addresses);
      return addresses;
    });
    return earlier ? this.#within(SLOW_LOOKUP_MS, current, earlier) : current;
  }

  /** Returns the lookup of each name, once all have settled or the bound has passed. Never rejects. */
  async resolveAhead(hostnames: readonly string[]): Promise<Map<string, Promise<string[]>>> {
    const lookups = new Map(Array.from(new Set(hostnames), (name) => [name, this.resolve(name)]));
    await this.#within(FIRST_LOOKUP_MAX_MS, Promise.allSettled(lookups.values()), []);
    return lookups;
  }

  #within<T>(ms: number, answer: Promise<T>, fallback: T): Promise<T> {
    const late = Promise.withResolvers<T>();
    const timer = this.timers.after(ms, () => late.resolve(fallback));
    return Promise.race([answer, late.promise]).finally(() => timer.cancel());
  }
}
