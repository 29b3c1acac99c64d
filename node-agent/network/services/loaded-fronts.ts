/**
 * What the rule table has, as this agent has made it: nobody reads it back, since that takes seconds where there is much. Only the fronts are kept. Their elements are several times as
 * large, and are made anew when a front changes.
 */
import type { Frontend } from '../../../networking/services/frontends.js';
import { changeCommands } from './element-changes.js';
import { type Elements, elementsOf, frontKey, chainsOf } from './front-elements.js';
import { endText, inSlotsOf } from './kept-slots.js';
import { type PickChain, rulesOf } from './pick-chains.js';
import { digitOf } from './rule-families.js';
import type { ServiceDriver } from './service-driver.js';

/** End → its number, by which clients that stay know it. */
type EndNumbers = ReadonlyMap<string, number>;

const NOTHING: Elements = new Map();
const NONE: EndNumbers = new Map();
/** Their commands are made together: those of all would be as much memory again. */
const FRONTS_AT_ONCE = 250;

export class LoadedFronts {
  /** With their ends in the slots that they have. */
  readonly #fronts = new Map<string, Frontend>();
  /** Of fronts with affinity alone. */
  readonly #numbers = new Map<string, EndNumbers>();
  readonly #chains = new Set<PickChain>();
  #lastNumber = 0;

  constructor(
    private readonly table: string,
    private readonly driver: ServiceDriver = 'nftables',
  ) {}

  /** Commands that make the front so. */
  put(front: Frontend): string[] {
    const key = frontKey(front);
    const before = this.#elementsOf(key);
    const placed = this.#place(key, front);
    return [...this.#newChains(placed), ...changeCommands(this.table, before, this.#elementsOf(key))];
  }

  drop(front: Frontend): string[] {
    const key = frontKey(front);
    const before = this.#elementsOf(key);
    this.#fronts.delete(key);
    this.#numbers.delete(key);
    return changeCommands(this.table, before, NOTHING);
  }

  /** These are all that there are. Nobody is told before `all`. */
  replace(fronts: readonly Frontend[]): void {
    this.#fronts.clear();
    this.#numbers.clear();
    for (const front of fronts) this.#place(frontKey(front), front);
  }

  /** For a table that has nothing yet, piece by piece. */
  *all(): Generator<string> {
    this.#chains.clear();
    for (const front of this.#fronts.values()) yield* this.#newChains(front);
    const keys = [...this.#fronts.keys()];
    for (let first = 0; first < keys.length; first += FRONTS_AT_ONCE) {
      const some = keys.slice(first, first + FRONTS_AT_ONCE);
      yield* changeCommands(this.table, NOTHING, new Map(some.flatMap((key) => [...this.#elementsOf(key)])));
    }
  }

  #place(key: string, front: Frontend): Frontend {
    const before = this.#fronts.get(key);
    const ends = before ? inSlotsOf(before.ends, front.ends) : front.ends;
    const placed = ends === front.ends ? front : { ...front, ends };
    this.#fronts.set(key, placed);
    const numbers = this.#numbers.get(key);
    if (!front.affinitySeconds) this.#numbers.delete(key);
    else
      this.#numbers.set(key, new Map(ends.map(endText).map((end) => [end, numbers?.get(end) ?? ++this.#lastNumber])));
    return placed;
  }

  #elementsOf(key: string): Elements {
    const [front, numbers] = [this.#fronts.get(key), this.#numbers.get(key) ?? NONE];
    return front ? elementsOf(front, this.#driverOf(front), (end) => numbers.get(end)!) : NOTHING;
  }

  /** IPVS leads IPv4 alone. */
  #driverOf({ address }: Frontend): ServiceDriver {
    return digitOf(address) === 6 ? 'nftables' : this.driver;
  }

  #newChains(front: Frontend): string[] {
    const chains = [...chainsOf(front, this.#driverOf(front)).values()].filter((chain) => !this.#chains.has(chain));
    return chains.flatMap((chain) => {
      this.#chains.add(chain);
      const rules = rulesOf(chain).map((rule) => `add rule inet ${this.table} ${chain} ${rule}`);
      return [`add chain inet ${this.table} ${chain}`, ...rules];
    });
  }
}
