/** Applies the generated nftables commands to a model of the table's contents. */
import test from 'ava';
import { LoadedPolicies } from '../../../../../node-agent/network/policies/loaded-policies.js';
import type { HeldAddress } from '../../../../../node-agent/network/policies/policy-rules.js';
import { ANY_POLICY, memberItem, type PolicyItem, podItem } from '../../../../../networking/policies/policy-feed.js';
import { seededPick } from '../../../../harness/fixtures/any-fields.js';

/**
 * A model of nftables sets, maps and chains. Like nft, it rejects adding an existing object, and deleting or
 * referencing a missing one.
 */
class Table {
  readonly things = new Map<string, Set<string>>(
    [4, 6].flatMap((digit) => ['from', 'to', 'itself'].map((name) => [`${name}${digit}`, new Set<string>()])),
  );

  run(commands: readonly string[]): void {
    for (const command of commands) {
      const [, verb = '', what = '', name = '', rest = ''] = /^(\w+) (\w+) inet t (\S+) ?(.*)$/.exec(command) ?? [];
      if (verb === 'add' && (what === 'set' || what === 'chain')) this.#put(name);
      else if (verb === 'delete' && what !== 'element') this.#drop(name);
      else if (verb === 'flush') this.#get(name).clear();
      else if (what === 'rule') this.#get(name).add(this.#known(rest));
      else for (const element of rest.slice(2, -2).split(', ')) this.#change(verb, name, this.#known(element));
    }
  }

  #put(name: string): void {
    if (this.things.has(name)) throw new Error(`${name} is there`);
    this.things.set(name, new Set());
  }

  #drop(name: string): void {
    this.#get(name);
    this.things.delete(name);
    for (const contents of this.things.values()) for (const text of contents) this.#known(text);
  }

  #get(name: string): Set<string> {
    const found = this.things.get(name);
    if (!found) throw new Error(`there is no ${name}`);
    return found;
  }

  #change(verb: string, name: string, element: string): void {
    const contents = this.#get(name);
    const key = element.split(' : ')[0]!;
    const there = [...contents].find((one) => one.split(' : ')[0] === key);
    if ((there === undefined) !== (verb === 'add')) throw new Error(`can't ${verb} ${key} in ${name}`);
    if (there === undefined) contents.add(element);
    else contents.delete(there);
  }

  /** Throws unless every set and chain that `text` references exists. */
  #known(text: string): string {
    for (const [, name = ''] of text.matchAll(/(?:@|jump )(\S+)/g)) this.#get(name);
    return text;
  }

  get contents(): Record<string, string[]> {
    return Object.fromEntries([...this.things.keys()].sort().map((name) => [name, [...this.#get(name)].sort()]));
  }
}

const SETS = ['pods_a', 'pods_b', 'ends_c'];

test('after any sequence of incremental changes, the table equals a full reload', (t) => {
  const below = seededPick(7);
  const [table, loaded] = [new Table(), new LoadedPolicies('t')];
  const items = new Map<string, PolicyItem>([[ANY_POLICY, true]]);
  let held: HeldAddress[] = [];
  table.run(loaded.all(items, held));
  for (let round = 0; round < 400; round++) {
    const changed = Array.from({ length: 1 + below(4) }, () => {
      const kind = below(4);
      const set = SETS[below(3)]!;
      const policy = `in/shop/${below(3)}`;
      const [key, item]: [string, PolicyItem] =
        kind === 0
          ? [podItem(`${below(3)}`), below(2) > 0 ? { in: [policy] } : {}]
          : kind === 1
            ? [policy, below(2) > 0 ? [set.startsWith('ends') ? { ends: set } : { pods: set }] : []]
            : [
                memberItem(
                  set,
                  `${below(3) > 0 ? '10.0.0.' : 'fd00::'}${below(9)}${set.startsWith('ends') ? ' TCP 80' : ''}`,
                ),
                true,
              ];
      if (below(3) > 0) items.set(key, item);
      else if (!key.startsWith('in/')) items.delete(key);
      return key;
    });
    for (const { in: names = [] } of [...items.values()].filter((item) => item !== true && !Array.isArray(item)) as {
      in?: string[];
    }[])
      for (const name of names) if (!items.has(name)) changed.push((items.set(name, []), name));
    held = Array.from({ length: below(4) }, (_, i) => ({
      uid: `${i}`,
      address: `${below(4) > 0 ? '10.0.1.' : 'fd00::1:'}${i}`,
    }));
    table.run(loaded.change(items, changed, held));
    const fresh = new Table();
    fresh.run(new LoadedPolicies('t').all(items, held));
    t.deepEqual(table.contents, fresh.contents, `round ${round}`);
  }
});

test('a new pod on another node adds a single set element', (t) => {
  const loaded = new LoadedPolicies('t');
  const members = Array.from(
    { length: 1_000 },
    (_, i) => [memberItem('pods_a', `10.0.${i >> 8}.${i & 255}`), true] as const,
  );
  const items = new Map<string, PolicyItem>([
    [podItem('1'), { in: ['in/shop/web'] }],
    ['in/shop/web', [{ pods: 'pods_a' }]],
    ...members,
  ]);
  const held = [{ uid: '1', address: '10.0.9.1' }];
  loaded.all(items, held);
  const key = memberItem('pods_a', '10.0.8.8');
  items.set(key, true);
  t.deepEqual(loaded.change(items, [key], held), ['add element inet t pods_a { 10.0.8.8 }']);
});
