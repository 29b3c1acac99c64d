/**
 * Resolves the names of NATS servers. The client gives a lookup only the connect timeout, which the resolver uses up if
 * its first name server is down. The answer of an earlier attempt then stands in.
 */
import { lookup } from 'node:dns/promises';
import { setTimeout as pause } from 'node:timers/promises';

/** Far above a usual lookup, and below the connect timeout. */
const SLOW_LOOKUP_MS = 1_000;

const lookUpAll = async (hostname: string): Promise<string[]> =>
  (await lookup(hostname, { all: true })).map(({ address }) => address);

export class HostAddresses {
  /** Has one entry for each name that was configured, or that a server has advertised. */
  readonly #latest = new Map<string, string[]>();

  constructor(
    private readonly lookUp = lookUpAll,
    private readonly untilSlow = (): Promise<void> => pause(SLOW_LOOKUP_MS, undefined, { ref: false }),
  ) {}

  resolve(hostname: string): Promise<string[]> {
    const earlier = this.#latest.get(hostname);
    const current = this.lookUp(hostname).then((addresses) => {
      this.#latest.set(hostname, addresses);
      return addresses;
    });
    return earlier ? Promise.race([current, this.untilSlow().then(() => earlier)]) : current;
  }
}
