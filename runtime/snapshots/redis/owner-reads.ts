/**
 * Reads the recorded owners of shards. A host checks dozens of shards twice per second, so concurrent reads are batched
 * into one command per type and one per owner.
 */
import type { RecordedOwner, StoreType } from '../snapshot-store.js';
import { leaseKey, typeTag } from './redis-keys.js';
import type { RedisLink } from './redis-link.js';
import { parseClaim, type StoredClaim } from './redis-rows.js';

type OwnerOf = (type: StoreType, slot: number) => RecordedOwner;

interface Collecting {
  readonly slots: Map<StoreType, Set<number>>;
  readonly answer: Promise<OwnerOf>;
}

const NO_OWNER: RecordedOwner = { token: undefined, leaseExpired: true };
const idOf = (type: StoreType, slot: number): string => `${type}#${slot}`;

export class OwnerReads {
  #collecting: Collecting | undefined;

  constructor(
    private readonly cluster: string,
    private readonly reader: () => Promise<RedisLink>,
    /** The connection to the server that holds the leases, if that is another one. */
    private readonly leaseReader?: () => Promise<RedisLink>,
  ) {}

  /** Throws StoreUnavailableError. */
  async of(type: StoreType, slot: number): Promise<RecordedOwner> {
    const { slots, answer } = (this.#collecting ??= this.#begin());
    slots.set(type, (slots.get(type) ?? new Set()).add(slot));
    return (await answer)(type, slot);
  }

  #begin(): Collecting {
    const slots: Collecting['slots'] = new Map();
    const answer = Promise.resolve().then(() => {
      this.#collecting = undefined;
      return this.#read(slots);
    });
    return { slots, answer };
  }

  async #read(slots: Collecting['slots']): Promise<OwnerOf> {
    const reader = await this.reader();
    const claims = new Map<string, StoredClaim>();
    const readType = async ([type, some]: [StoreType, Set<number>]) => {
      const texts = (await reader.call('HMGET', `${typeTag(this.cluster, type)}:claims`, ...some)) as (string | null)[];
      for (const [i, slot] of [...some].entries()) {
        const claim = parseClaim(texts[i] ?? '');
        if (claim) claims.set(idOf(type, slot), claim);
      }
    };
    await Promise.all([...slots].map(readType));
    // Read the leases after the claims. Otherwise a lease that expired in between would count as valid.
    const live = await this.#readLiveLeases(
      this.leaseReader ? await this.leaseReader() : reader,
      new Set([...claims.values()].map(({ token }) => token.incarnation)),
    );
    return (type, slot) => {
      const claim = claims.get(idOf(type, slot));
      if (!claim) return NO_OWNER;
      const last = claim.token.incarnation;
      return claim.held ? { token: claim.token, leaseExpired: !live.has(last), last } : { ...NO_OWNER, last };
    };
  }

  async #readLiveLeases(reader: RedisLink, incarnations: ReadonlySet<string>): Promise<ReadonlySet<string>> {
    const live = new Set<string>();
    const check = async (incarnation: string) => {
      if ((await reader.call('EXISTS', leaseKey(this.cluster, incarnation))) !== 0) live.add(incarnation);
    };
    await Promise.all([...incarnations].map(check));
    return live;
  }
}
