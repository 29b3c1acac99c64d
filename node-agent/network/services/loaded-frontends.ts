/**
 * Tracks what this agent has loaded into the rule table. The table is never read back, which takes seconds when it is
 * large. Only the frontends are cached; their elements are several times larger and are recomputed on each change.
 */
import type { Frontend } from '../../../networking/services/frontends.js';
import { changeCommands } from './element-changes.js';
import { type Elements, elementsOf, frontendKey, chainsOf } from './frontend-elements.js';
import { endpointText, inSlotsOf } from './stable-slots.js';
import { type PickChain, rulesOf } from './pick-chains.js';
import { digitOf } from './rule-families.js';
import type { ServiceDriver } from './service-driver.js';

/** Endpoint → its id for session affinity. */
type EndpointNumbers = ReadonlyMap<string, number>;

const NOTHING: Elements = new Map();
const NONE: EndpointNumbers = new Map();
/** The number of frontends rendered per batch. Rendering all at once would double the memory use. */
const FRONTENDS_AT_ONCE = 250;

export class LoadedFrontends {
  /** The frontends, with their endpoints in slot order. */
  readonly #frontends = new Map<string, Frontend>();
  /** Only for frontends with session affinity. */
  readonly #numbers = new Map<string, EndpointNumbers>();
  readonly #chains = new Set<PickChain>();
  #lastNumber = 0;

  constructor(
    private readonly table: string,
    private readonly driver: ServiceDriver = 'nftables',
  ) {}

  /** Returns the commands that add or update a frontend. */
  put(frontend: Frontend): string[] {
    const key = frontendKey(frontend);
    const before = this.#elementsOf(key);
    const placed = this.#assignSlots(key, frontend);
    return [...this.#newChains(placed), ...changeCommands(this.table, before, this.#elementsOf(key))];
  }

  drop(frontend: Frontend): string[] {
    const key = frontendKey(frontend);
    const before = this.#elementsOf(key);
    this.#frontends.delete(key);
    this.#numbers.delete(key);
    return changeCommands(this.table, before, NOTHING);
  }

  /** Replaces all frontends. Produces no commands; call `all` for those. */
  replace(frontends: readonly Frontend[]): void {
    this.#frontends.clear();
    this.#numbers.clear();
    for (const frontend of frontends) this.#assignSlots(frontendKey(frontend), frontend);
  }

  /** Yields the commands that fill an empty table. */
  *all(): Generator<string> {
    this.#chains.clear();
    for (const frontend of this.#frontends.values()) yield* this.#newChains(frontend);
    const keys = [...this.#frontends.keys()];
    for (let first = 0; first < keys.length; first += FRONTENDS_AT_ONCE) {
      const some = keys.slice(first, first + FRONTENDS_AT_ONCE);
      yield* changeCommands(this.table, NOTHING, new Map(some.flatMap((key) => [...this.#elementsOf(key)])));
    }
  }

  #assignSlots(key: string, frontend: Frontend): Frontend {
    const before = this.#frontends.get(key);
    const ends = before ? inSlotsOf(before.ends, frontend.ends) : frontend.ends;
    const placed = ends === frontend.ends ? frontend : { ...frontend, ends };
    this.#frontends.set(key, placed);
    const numbers = this.#numbers.get(key);
    if (!frontend.affinitySeconds) this.#numbers.delete(key);
    else
      this.#numbers.set(
        key,
        new Map(ends.map(endpointText).map((end) => [end, numbers?.get(end) ?? ++this.#lastNumber])),
      );
    return placed;
  }

  #elementsOf(key: string): Elements {
    const [frontend, numbers] = [this.#frontends.get(key), this.#numbers.get(key) ?? NONE];
    return frontend ? elementsOf(frontend, this.#driverOf(frontend), (end) => numbers.get(end)!) : NOTHING;
  }

  /** IPVS handles only IPv4. */
  #driverOf({ address }: Frontend): ServiceDriver {
    return digitOf(address) === 6 ? 'nftables' : this.driver;
  }

  #newChains(frontend: Frontend): string[] {
    const chains = [...chainsOf(frontend, this.#driverOf(frontend)).values()].filter(
      (chain) => !this.#chains.has(chain),
    );
    return chains.flatMap((chain) => {
      this.#chains.add(chain);
      const rules = rulesOf(chain).map((rule) => `add rule inet ${this.table} ${chain} ${rule}`);
      return [`add chain inet ${this.table} ${chain}`, ...rules];
    });
  }
}
