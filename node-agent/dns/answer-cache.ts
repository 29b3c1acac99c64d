/** Caches upstream DNS responses for their TTL, evicting the least recently used first. */
import type { Clock } from '../../runtime/process/clock.js';
import { dnsLimits } from './dns-limits.js';
import { HEADER_BYTES, recordOffsets, recordTypes, responseCodes } from './message-format.js';

interface CacheEntry {
  readonly message: Buffer;
  readonly atMs: number;
  readonly expiresAtMs: number;
}

export interface AgedAnswer {
  readonly message: Buffer;
  /** The number of seconds to subtract from the records' TTLs. */
  readonly agedSeconds: number;
}

export class AnswerCache {
  readonly #entries = new Map<string, CacheEntry>();
  #bytes = 0;

  constructor(private readonly clock: Clock) {}

  get(key: string): AgedAnswer | undefined {
    const cached = this.#entries.get(key);
    if (!cached) return undefined;
    const nowMs = this.clock.monotonic();
    this.#drop(key);
    if (nowMs >= cached.expiresAtMs) return undefined;
    this.#put(key, cached);
    return { message: cached.message, agedSeconds: Math.floor((nowMs - cached.atMs) / 1_000) };
  }

  add(key: string, message: Buffer, questionBytes: number): void {
    const seconds = secondsToLive(message, questionBytes);
    if (seconds <= 0) return;
    const atMs = this.clock.monotonic();
    this.#drop(key);
    this.#put(key, { message, atMs, expiresAtMs: atMs + seconds * 1_000 });
    while (this.#entries.size > dnsLimits.cacheAnswersMax || this.#bytes > dnsLimits.cacheBytesMax)
      this.#drop(this.#entries.keys().next().value!);
  }

  #put(key: string, cached: CacheEntry): void {
    this.#entries.set(key, cached);
    this.#bytes += cached.message.length;
  }

  #drop(key: string): void {
    this.#bytes -= this.#entries.get(key)?.message.length ?? 0;
    this.#entries.delete(key);
  }
}

/** Returns 0 for responses that are not cached: failures, and negative responses without an SOA record (RFC 2308). */
function secondsToLive(message: Buffer, questionBytes: number): number {
  const code = message[3]! & 0xf;
  if (code !== responseCodes.noError && code !== responseCodes.nameError) return 0;
  const records = recordOffsets(message, HEADER_BYTES + questionBytes) ?? [];
  const ttls = records
    .filter(({ type }) => type !== recordTypes.OPT)
    .map(({ type, ttlAt, end }) => {
      const seconds = message.readUInt32BE(ttlAt);
      return type === recordTypes.SOA ? Math.min(seconds, message.readUInt32BE(end - 4)) : seconds;
    });
  const isYes = records.some(({ section }) => section === 'answer');
  if (!isYes && !records.some(({ type }) => type === recordTypes.SOA)) return 0;
  return Math.min(dnsLimits.cacheSecondsMax, ...ttls);
}
