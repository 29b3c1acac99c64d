/** The certificates of the front proxy that every gateway is to other API servers, as the cluster's records have them. */
import type { FrontProxy, FrontProxyCertificates } from '../../runtime/aggregation/remote-servers.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { Random } from '../../runtime/process/random.js';
import { Certificates, type RecordStore } from './certificates.js';

/** They are good for years; another process may have renewed them. */
const KEPT_MS = 24 * 3_600_000;

export class KeptFrontProxy implements FrontProxy {
  #looked: Promise<FrontProxyCertificates> | undefined;
  #sinceMs = 0;

  constructor(
    private readonly records: RecordStore,
    private readonly clock: Clock,
    private readonly random: Random,
  ) {}

  /** Made when somebody first asks. */
  certificates(): Promise<FrontProxyCertificates> {
    // By the wall clock, because setting it can invalidate them.
    const now = this.clock.now();
    if (this.#looked && now >= this.#sinceMs && now - this.#sinceMs < KEPT_MS) return this.#looked;
    this.#sinceMs = now;
    this.#looked = new Certificates(this.records, this.clock, this.random).frontProxy();
    this.#looked.catch(() => (this.#looked = undefined)); // The store was away: the next one looks again.
    return this.#looked;
  }
}
