import test from 'ava';
import { natsConfig, redisConfig, redisUsers } from '../../../../fleet/supervisor/server-files.js';
import type { MachineRecord } from '../../../../schemas/fleet/machine-record.js';
import type { Fleet } from '../../../../schemas/fleet/machines.js';
import { busKeyOf } from '../../../harness/fixtures/bus-key.js';

const machine = (number: number) => ({ name: `m${number}`, address: `10.0.0.${number}` });
const worker = (name: string, bus = busKeyOf(name)) => ({
  name,
  since: '2026-12-23T00:00:00Z',
  keys: { agent: { bus } },
});
const fleetOf = (count: number, own: number, more: Partial<Fleet> = {}): Fleet => ({
  format: 1,
  cluster: 'prod',
  clusterId: 'a1',
  machine: `m${own}`,
  data: '/data',
  controlMachines: Array.from({ length: count }, (_, i) => machine(i + 1)),
  ports: { redis: 16379, nats: 14222, natsRoutes: 14248, api: 6443, join: 16443, keeper: 12379 },
  ...more,
});
const passwords = { admin: 'a', replica: 'r' };
const masterIn = (fleet: Fleet): string | undefined =>
  /^replicaof (.*)$/m.exec(redisConfig(fleet, { directory: '/f', data: '/d', memoryBytes: 1 }, passwords))?.[1];

test('the first node is the Redis primary until there are three nodes and a shared store address', (t) => {
  t.is(masterIn(fleetOf(1, 1)), 'no one');
  t.is(masterIn(fleetOf(2, 2)), '10.0.0.1 16379');
  t.is(masterIn(fleetOf(3, 1)), 'no one');
  const storeAddress = { address: '10.0.0.100', interface: 'eth0' };
  t.is(masterIn(fleetOf(2, 1, { storeAddress })), 'no one');
  for (const own of [1, 2, 3])
    t.is(masterIn(fleetOf(3, own, { storeAddress })), '127.0.0.1 1', 'the failover manager chooses the primary');
});

test('only registered machines get Redis and NATS users, with the permissions of their role', (t) => {
  const bus = busKeyOf('host');
  const since = '2026-12-23T00:00:00.000Z';
  const machines: MachineRecord[] = [
    { ...machine(1), since, keys: { host: { bus, store: 'ab'.repeat(32) }, operator: { bus: busKeyOf('operator') } } },
    { name: 'm4', since, keys: { agent: { bus: busKeyOf('m4') } } },
  ];
  const users = redisUsers(fleetOf(1, 1), machines, passwords).match(/^user \S+ on/gm);
  t.deepEqual(users, ['user troupe.admin on', 'user troupe.replica on', 'user prod.host.m1 on']);
  const nats = natsConfig(fleetOf(3, 2), machines, '/f');
  t.regex(
    nats.replace(busKeyOf('m4'), 'KEY'),
    /# node\.m4\n *{ nkey: KEY, permissions: {\n *publish: { allow: \["prod\.up\.m4\.>"\] }/,
  );
  t.true(nats.includes('routes: ["tls://10.0.0.1:14248", "tls://10.0.0.3:14248"]'));
});

test('a machine in a site may not subscribe to the broadcast feeds', (t) => {
  const machines = [worker('m4'), { ...worker('m5'), site: 'shop', simulated: 1 }];
  t.deepEqual(natsConfig(fleetOf(1, 1), machines, '/f').match(/subscribe: .*/g), [
    'subscribe: { allow: ["prod.down.m4.>","prod.nodes.>"] }',
    'subscribe: { allow: ["prod.down.m5.>","prod.down.m5-1.>"] }',
  ]);
});

test('an invalid or repeated key is left out, because NATS would not start with it', (t) => {
  const machines = [worker('a'), worker('twin', busKeyOf('a')), worker('bad', `U${'B'.repeat(55)}`), worker('b')];
  t.deepEqual(natsConfig(fleetOf(1, 1), machines, '/f').match(/# node.*/g), ['# node.a', '# node.b']);
});
