import test from 'ava';
import {
  choosePoolAddress,
  chooseAnnouncer,
  parseBalancerPool,
  type PoolNode,
  type PooledService,
  type PoolSpan,
} from '../../../../schemas/addresses/balancer-pool.js';

const service = (more: Partial<PooledService> = {}): PooledService => ({
  key: 'shop/web',
  uid: '1',
  isLocal: false,
  ...more,
});
const poolOf = (text: string): readonly PoolSpan[] => {
  const pool = parseBalancerPool(text);
  if (typeof pool === 'string') throw new Error(pool);
  return pool;
};

test('a pool accepts IPv4 ranges, CIDRs and single addresses, and rejects anything else', (t) => {
  const pool = poolOf('192.168.1.240-192.168.1.241, 192.168.2.0/31,10.0.0.7');
  const given = new Set<string>();
  for (let next = choosePoolAddress(pool, service(), given); next; next = choosePoolAddress(pool, service(), given))
    given.add(next);
  t.deepEqual([...given], ['192.168.1.240', '192.168.1.241', '192.168.2.0', '192.168.2.1', '10.0.0.7']);
  for (const wrong of ['', 'web', '192.168.1.9-192.168.1.1', '1.2.3.4-', 'fd00::/64', '1.2.3.4,,1.2.3.5'])
    t.throws(() => poolOf(wrong), { message: /^--load-balancer-pool: .* is not an IPv4 address range/ }, wrong);
});

test('a Service keeps its address, and gets a requested one only if it is free and in the pool', (t) => {
  const pool = poolOf('192.168.1.1-192.168.1.3');
  t.is(choosePoolAddress(pool, service({ address: '192.168.1.2' }), new Set()), '192.168.1.2');
  t.is(choosePoolAddress(pool, service({ address: '192.168.1.2' }), new Set(['192.168.1.2'])), '192.168.1.1');
  t.is(choosePoolAddress(pool, service({ wanted: '192.168.1.3' }), new Set()), '192.168.1.3');
  t.is(choosePoolAddress(pool, service({ wanted: '192.168.1.3' }), new Set(['192.168.1.3'])), undefined);
  t.is(choosePoolAddress(pool, service({ wanted: '192.168.9.1' }), new Set()), undefined);
});

test('a node keeps announcing an address, and another takes over as soon as it is not eligible', (t) => {
  const nodes = (...states: readonly PoolNode['state'][]) =>
    states.map((state, i): PoolNode => ({ name: 'abc'[i]!, state }));
  const first = chooseAnnouncer(service(), nodes('ready', 'ready'), undefined);
  t.true(first === 'a' || first === 'b');
  t.is(chooseAnnouncer(service({ announcer: 'b' }), nodes('ready', 'ready'), undefined), 'b');
  t.is(
    chooseAnnouncer(service({ announcer: 'b' }), nodes('ready', 'silent'), undefined),
    'a',
    'the claim has expired on the silent node',
  );
  t.is(chooseAnnouncer(service({ announcer: 'b' }), nodes('ready', 'excluded'), undefined), 'a');
  t.is(chooseAnnouncer(service({ announcer: 'gone' }), nodes('ready'), undefined), 'a');
  t.is(chooseAnnouncer(service({ announcer: 'a after b' }), nodes('ready', 'ready'), undefined), 'a after b');
  t.is(chooseAnnouncer(service({ announcer: 'a' }), nodes('ready', 'ready'), new Set(['b'])), 'b');
  t.is(chooseAnnouncer(service({ announcer: 'b' }), nodes('excluded', 'excluded'), undefined), 'b');
});
