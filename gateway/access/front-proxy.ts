/** Loads from the store the front proxy certificates, with which a gateway authenticates to aggregated API servers. */
import type { FrontProxy, FrontProxyCertificates } from '../../runtime/aggregation/remote-servers.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { Random } from '../../runtime/process/random.js';
import { Certificates, type RecordStore } from './certificates.js';

/** How long they are cached. They are valid for years, but another process may renew them. */
const RETENTION_MS = 24 * 3_600_000;

export class CachedFrontProxy implements FrontProxy {
  #cached: Promise<FrontProxyCertificates> | undefined;
  #sinceMs = 0;

  constructor(
    private readonly records: RecordStore,
    private readonly clock: Clock,
    private readonly random: Random,
  ) {}

  /** Creates the certificates on first use. */
  certificates(): Promise<FrontProxyCertificates> {
    // Uses the wall clock, because setting it can invalidate the certificates.
    const now = this.clock.now();
    if (this.#cached && now >= this.#sinceMs && now - this.#sinceMs < RETENTION_MS) return this.#cached;
    this.#sinceMs = now;
    this.#cached = new Certificates(this.records, this.clock, this.random).frontProxy();
    this.#cached.catch(() => (this.#cached = undefined)); // The store was unavailable, so the next call tries again.
    return this.#cached;
  }
}
