/**
 * The shards that this process owns, with their fencing tokens. In embedded mode it owns all shards for its whole
 * lifetime; in cluster mode, those that it has claimed.
 */
import { sameToken } from '../snapshots/claims.js';
import type { OwnerToken, SnapshotStore } from '../snapshots/snapshot-store.js';
import { slotsOf } from '../snapshots/slots.js';

/**
 * Why a shard was lost. `unknown`: the outcome of a store operation is unknown. `generation`: the store is a different
 * server process and needs a generation bump first.
 */
export type LossReason = 'not-owner' | 'unknown' | 'generation' | 'lease';

export class OwnedShards {
  readonly #tokens = new Map<string, (OwnerToken | undefined)[]>();
  readonly #claims = new Map<string, Promise<void>>();
  readonly #listeners: ((type: string, slot: number, reason: LossReason) => void)[] = [];

  constructor(
    private readonly store: SnapshotStore,
    readonly incarnation: string,
  ) {}

  /** Claims every slot of the given types concurrently, skipping types that an earlier call claimed. */
  async claimAll(types: readonly string[]): Promise<void> {
    await Promise.all(types.map((type) => this.#claimOnce(type)));
  }

  #claimOnce(type: string): Promise<void> {
    let claim = this.#claims.get(type);
    if (!claim) {
      claim = this.#claim(type);
      this.#claims.set(type, claim);
      claim.catch(() => this.#claims.delete(type));
    }
    return claim;
  }

  async #claim(type: string): Promise<void> {
    const slots = Array.from({ length: slotsOf(type) }, (_, slot) => slot);
    for (const [slot, token] of await this.store.claim(type, slots, this.incarnation)) this.add(type, slot, token);
  }

  add(type: string, slot: number, token: OwnerToken): void {
    let tokens = this.#tokens.get(type);
    if (!tokens) this.#tokens.set(type, (tokens = []));
    tokens[slot] = token;
  }

  token(type: string, slot: number): OwnerToken | undefined {
    return this.#tokens.get(type)?.[slot];
  }

  /**
   * Reports that `token` is or may be invalid, so that later requests for the shard must find its owner again. Has no
   * effect if the shard was claimed again with a newer token.
   */
  markLost(type: string, slot: number, token: OwnerToken, reason: LossReason): void {
    if (!sameToken(this.token(type, slot), token)) return;
    this.#tokens.get(type)![slot] = undefined;
    for (const listener of this.#listeners) listener(type, slot, reason);
  }

  /** Reports every shard as lost, for example because the lease expired. */
  markAllLost(reason: LossReason): void {
    for (const [type, slot, token] of this.all()) this.markLost(type, slot, token, reason);
  }

  /** Forgets a shard that was released deliberately, without notifying listeners. */
  remove(type: string, slot: number): void {
    const tokens = this.#tokens.get(type);
    if (tokens) tokens[slot] = undefined;
  }

  onLost(listener: (type: string, slot: number, reason: LossReason) => void): void {
    this.#listeners.push(listener);
  }

  types(): IterableIterator<string> {
    return this.#tokens.keys();
  }

  all(): [string, number, OwnerToken][] {
    return [...this.#tokens].flatMap(([type, tokens]) =>
      tokens.flatMap((token, slot): [string, number, OwnerToken][] => (token ? [[type, slot, token]] : [])),
    );
  }
}
