import test from 'ava';
import { BackendNames } from '../../../../node-agent/ingress-proxy/haproxy/backend-names.js';

const named = (before: BackendNames | undefined, ...pools: string[]) => {
  const names = new BackendNames(before);
  return { names, given: pools.map((pool) => names.nameOf(pool)), spare: names.spare() };
};

test('a new pool takes a spare backend, and others keep theirs', (t) => {
  const first = named(undefined, 'a', 'b');
  const second = named(first.names, 'b', 'c');
  t.is(second.given[0], first.given[1]);
  t.true(first.spare.some(({ name }) => name === second.given[1]));
  t.is(second.spare.length, first.spare.length);
});

test('a released backend is not reused until HAProxy reloads', (t) => {
  const first = named(undefined, 'a');
  const left = first.given[0]!;
  let { names } = named(first.names);
  const count = first.spare.length;
  const others = Array.from({ length: count }, (_, i) => `p${i}`);
  const all = named(names, ...others);
  t.false(all.given.includes(left));
  t.deepEqual(all.spare, [{ name: left, pool: '-' }]);
  // One more pool does not fit, so HAProxy reloads and the released backend becomes a plain spare.
  ({ names } = named(all.names, ...others, 'more'));
  t.true(names.spare().every(({ pool }) => pool === undefined));
});

test('a new agent recovers the backend names from the HAProxy configuration', (t) => {
  const first = named(undefined, 'a', 'b', 'c');
  const second = named(first.names, 'b');
  const config = [
    `backend ${second.given[0]} # b`,
    ...second.spare.map(({ name, pool }) => `backend ${name}${pool ? ` # ${pool}` : ''}`),
    'backend pool.shop.web.80 # shop.web.80',
  ].join('\n');
  const [found, known] = [named(BackendNames.in(config), 'b', 'd'), named(second.names, 'b', 'd')];
  t.deepEqual([found.given, found.spare], [known.given, known.spare]);
});
