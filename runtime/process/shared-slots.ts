/**
 * Divides a limit on things that cannot be taken back, such as connections. A party gets a slot while it holds fewer than
 * are free. So one party gets half of all, the next a quarter, and it takes about log2(total) parties to use them up.
 */
export class SharedSlots {
  readonly #held = new Map<string, number>();
  #free: number;

  /** There are twice `partyMax` slots. */
  constructor(partyMax: number) {
    this.#free = 2 * partyMax;
  }

  /** Returns an idempotent function that frees the slot, or undefined if the party has its share. */
  tryTake(party = ''): (() => void) | undefined {
    if ((this.#held.get(party) ?? 0) >= this.#free) return undefined;
    this.#count(party, 1);
    let isFree = false;
    return () => {
      if (!isFree) this.#count(party, -1);
      isFree = true;
    };
  }

  #count(party: string, change: number): void {
    const count = (this.#held.get(party) ?? 0) + change;
    this.#free -= change;
    if (count > 0) this.#held.set(party, count);
    else this.#held.delete(party);
  }
}
