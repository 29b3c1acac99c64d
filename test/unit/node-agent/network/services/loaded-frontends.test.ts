/**
 * Applies the commands of each change to a model of the nftables maps, which rejects what the kernel rejects. The model
 * must then route each frontend to its endpoints.
 */
import test from 'ava';
import { LoadedFrontends } from '../../../../../node-agent/network/services/loaded-frontends.js';
import type { Frontend } from '../../../../../networking/services/frontends.js';
import { withIpv6 } from '../../../../harness/service-model/with-ipv6.js';
import { SeededRandom } from '../../../../../simulator/world/seeded-random.js';

class Maps {
  readonly elements = new Map<string, string>();
  readonly chains = new Set<string>();

  /** Applies the commands and returns the number of elements changed. */
  obey(commands: readonly string[]): number {
    let count = 0;
    for (const command of commands) {
      const [, verb, what, rest = ''] = /^(add|delete) (\w+) inet t (.*)$/.exec(command)!;
      if (what === 'chain') this.chains.add(rest);
      if (what !== 'element') continue;
      const [, map, list = ''] = /^(\w+) \{ (.*) \}$/.exec(rest)!;
      for (const element of list.split(', ')) count += this.#change(verb!, `${map} ${element}`);
    }
    return count;
  }

  #change(verb: string, element: string): 1 {
    const [key = '', value = ''] = element.split(' : ');
    if (this.elements.has(key) !== (verb === 'delete')) throw new Error(`the kernel refuses to ${verb} ${element}`);
    if (verb === 'delete') this.elements.delete(key);
    else this.elements.set(key, value);
    return 1;
  }

  /** The endpoints that a frontend can route to. Its chain picks a slot below the count in the chain's name. */
  endsOf(key: string): string[] | string | undefined {
    const digit = key.includes(':') ? 6 : 4;
    const chain = this.elements.get(`fronts${digit} ${key}`)?.replace('goto ', '');
    if (chain === undefined) return this.elements.get(`empty${digit} ${key}`);
    if (!this.chains.has(chain)) throw new Error(`no chain ${chain}`);
    const [kind, count] = chain.split('_');
    return Array.from({ length: Number(count) }, (_, slot) => {
      const mark = this.elements.get(`slots4 ${key} . ${slot}`);
      return (
        this.elements.get(kind === 'stick4' ? `known4 ${key} . ${mark}` : `ends${digit} ${key} . ${slot}`) ?? 'nowhere'
      );
    }).sort();
  }
}

const end = (number: number) => ({ address: `10.200.0.${number}`, port: 80 });
const front = (number: number, ends: readonly number[], affinitySeconds?: number): Frontend => ({
  kind: 'clusterIP',
  address: `10.96.0.${number}`,
  protocol: 'TCP',
  port: 80,
  ends: ends.map(end),
  whenEmpty: 'refuse',
  ...(affinitySeconds && { affinitySeconds }),
});

test('after any changes, each frontend routes exactly to its endpoints, and a full reload matches', (t) => {
  const random = new SeededRandom(7);
  const [loaded, maps] = [new LoadedFrontends('t'), new Maps()];
  const wanted = new Map<string, string[] | string>();
  const places = [0, 1, 2, 3, 4].flatMap((number) => [`10.96.0.${number}`, withIpv6(`10.96.0.${number}`)]);
  for (let step = 0; step < 2_000; step++) {
    const number = Math.floor(random.next() * 5);
    const ends = [1, 2, 3, 4, 5, 6].filter(() => random.next() < 0.4);
    const usual = front(number, ends, random.next() < 0.3 ? 60 : undefined);
    const next = random.next() < 0.5 ? usual : withIpv6(usual);
    const key = `${next.address} . tcp . 80`;
    if (random.next() < 0.1) {
      maps.obey(loaded.drop(next));
      wanted.delete(key);
    } else {
      maps.obey(loaded.put(next));
      wanted.set(key, ends.length > 0 ? next.ends.map((one) => `${one.address} . 80`).sort() : 'goto refuse');
    }
    for (const place of places) t.deepEqual(maps.endsOf(`${place} . tcp . 80`), wanted.get(`${place} . tcp . 80`));
  }
  const anew = new Maps();
  anew.obey([...loaded.all()]);
  t.deepEqual(Object.fromEntries(anew.elements), Object.fromEntries(maps.elements));
});

test('removing one of 250 endpoints changes only a few map elements', (t) => {
  const [loaded, maps] = [new LoadedFrontends('t'), new Maps()];
  const many = Array.from({ length: 250 }, (_, i) => i);
  maps.obey(loaded.put(front(1, many)));
  t.true(
    maps.obey(
      loaded.put(
        front(
          1,
          many.filter((one) => one !== 100),
        ),
      ),
    ) <= 6,
  );
});

test('the affinity mark of a removed endpoint is not reused, so its clients pick a new endpoint', (t) => {
  const [loaded, maps] = [new LoadedFrontends('t'), new Maps()];
  const known = () => [...maps.elements.keys()].filter((key) => key.startsWith('known4')).sort();
  maps.obey(loaded.put(front(1, [1, 2], 60)));
  const [first, second] = known();
  maps.obey(loaded.put(front(1, [1, 3], 60)));
  const after = known();
  t.true(after.includes(first!));
  t.false(after.includes(second!));
});
