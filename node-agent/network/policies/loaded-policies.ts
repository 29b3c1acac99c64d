/**
 * Tracks what this agent has loaded into the policy table and computes the commands that bring it to the desired state.
 * Adding or removing a remote pod changes a single set element.
 */
import { type PolicyItem, readMember, readPolicies } from '../../../networking/policies/policy-feed.js';
import { changeCommands } from '../services/element-changes.js';
import type { HeldAddress } from './policy-rules.js';
import { memberText, type TableRules, tableRules, typeOfSet } from './policy-table.js';

type Items = ReadonlyMap<string, PolicyItem>;

const NOTHING: TableRules = { chains: new Map(), elements: new Map(), sets: new Set() };

export class LoadedPolicies {
  #rules = NOTHING;
  /** Keys of the items that are elements of sets. */
  readonly #members = new Set<string>();

  constructor(private readonly table: string) {}

  /** Returns the commands that fill an empty table. */
  all(items: Items, held: Iterable<HeldAddress>): string[] {
    this.#rules = NOTHING;
    this.#members.clear();
    return this.change(items, [], held);
  }

  /** Returns the commands for an incremental update. `keys` identifies the items that may have changed. */
  change(items: Items, keys: Iterable<string>, held: Iterable<HeldAddress>): string[] {
    const { table } = this;
    const [before, after] = [this.#rules, tableRules(readPolicies(items), held)];
    const [newSets, oldSets] = [without(after.sets, before.sets), without(before.sets, after.sets)];
    const newChains = without(after.chains.keys(), before.chains);
    const oldChains = without(before.chains.keys(), after.chains);
    this.#rules = after;
    return [
      ...newSets.map((set) => `add set inet ${table} ${set} { type ${typeOfSet(set)}; }`),
      ...newChains.map((chain) => `add chain inet ${table} ${chain}`),
      ...this.#ruleCommands(before, after),
      ...changeCommands(table, before.elements, after.elements),
      ...this.#memberCommands(items, keys, { added: new Set(newSets), gone: new Set(oldSets) }),
      ...oldChains.map((chain) => `flush chain inet ${table} ${chain}`),
      ...oldChains.map((chain) => `delete chain inet ${table} ${chain}`),
      ...oldSets.map((set) => `delete set inet ${table} ${set}`),
    ];
  }

  #ruleCommands(before: TableRules, after: TableRules): string[] {
    return [...after.chains].flatMap(([chain, rules]) => {
      const known = before.chains.get(chain);
      if (known?.join('\n') === rules.join('\n')) return [];
      const added = rules.map((rule) => `add rule inet ${this.table} ${chain} ${rule}`);
      return known ? [`flush chain inet ${this.table} ${chain}`, ...added] : added;
    });
  }

  /**
   * Members may arrive before the rules that reference their set and outlive those rules. They are loaded only while
   * the set exists.
   */
  #memberCommands(items: Items, keys: Iterable<string>, sets: SetChanges): string[] {
    const [gone, added] = [new Map<string, string>(), new Map<string, string>()];
    const check = (key: string, isOfSet: (set: string) => boolean) => {
      const member = memberOf(key);
      if (!member || !isOfSet(member.set) || items.has(key) === this.#members.has(key)) return;
      (items.has(key) ? added : gone).set(`${member.set} ${member.text}`, '');
      if (items.has(key)) this.#members.add(key);
      else this.#members.delete(key);
    };
    if (sets.gone.size > 0)
      for (const key of this.#members) if (sets.gone.has(memberOf(key)!.set)) this.#members.delete(key);
    for (const key of keys) check(key, (set) => this.#rules.sets.has(set));
    if (sets.added.size > 0) for (const key of items.keys()) check(key, (set) => sets.added.has(set));
    return changeCommands(this.table, gone, added);
  }
}

function memberOf(key: string): ReturnType<typeof memberText> | undefined {
  const member = readMember(key);
  return member && memberText(member);
}

interface SetChanges {
  readonly added: ReadonlySet<string>;
  readonly gone: ReadonlySet<string>;
}

/** Returns the names in `some` that are not in `others`. */
const without = (some: Iterable<string>, others: { has(name: string): boolean }): readonly string[] =>
  [...some].filter((name) => !others.has(name));
