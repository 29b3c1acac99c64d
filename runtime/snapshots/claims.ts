/** The owner token of each slot of one type, and the rules for claiming and releasing slots. */
import type { OwnerToken } from './snapshot-store.js';

/** `held` is false after a release or a generation bump. The token is kept, so that its epoch is never reused. */
export interface Claim {
  readonly token: OwnerToken;
  readonly held: boolean;
}

export function sameToken(a: OwnerToken | undefined, b: OwnerToken | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  return a.epoch === b.epoch && a.storeGeneration === b.storeGeneration && a.incarnation === b.incarnation;
}

export class Claims {
  readonly #claims: Map<number, Claim>;

  constructor(claims: Iterable<readonly [number, Claim]> = []) {
    this.#claims = new Map(claims);
  }

  /** Returns the exact token that commits to the slot must carry, if the slot is held. */
  owner(slot: number): OwnerToken | undefined {
    const claim = this.#claims.get(slot);
    return claim?.held ? claim.token : undefined;
  }

  /** Returns the incarnation that owned the slot last, even if its claim was released or voided. */
  last(slot: number): string | undefined {
    return this.#claims.get(slot)?.token.incarnation;
  }

  /** Grants each slot whose recorded owner still matches `seen`, or every slot if `seen` is absent. */
  claim(
    slots: readonly number[],
    incarnation: string,
    storeGeneration: number,
    seen?: ReadonlyMap<number, OwnerToken | undefined>,
  ): Map<number, OwnerToken> {
    const granted = new Map<number, OwnerToken>();
    for (const slot of slots) {
      if (seen && !sameToken(seen.get(slot), this.owner(slot))) continue;
      const epoch = (this.#claims.get(slot)?.token.epoch ?? 0) + 1;
      const token = { storeGeneration, epoch, incarnation };
      this.#claims.set(slot, { token, held: true });
      granted.set(slot, token);
    }
    return granted;
  }

  /** Releases those of the slots that `incarnation` holds. */
  release(slots: readonly number[], incarnation: string): void {
    for (const slot of slots) {
      const claim = this.#claims.get(slot);
      if (claim?.held && claim.token.incarnation === incarnation) this.#claims.set(slot, { ...claim, held: false });
    }
  }

  invalidateAll(): void {
    for (const [slot, claim] of this.#claims) this.#claims.set(slot, { ...claim, held: false });
  }

  entries(): [number, Claim][] {
    return [...this.#claims];
  }
}
