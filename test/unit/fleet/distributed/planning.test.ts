import test from 'ava';
import { isolationScript } from '../../../../cli/commands/node-container/isolation-rules.js';
import { assertFits } from '../../../../fleet/distributed/check-memory.js';
import { routeFlags } from '../../../../fleet/distributed/route-flags.js';
import {
  type Layout,
  nodeIdOf,
  withCounts,
  withHostAdded,
  withNodeAdded,
} from '../../../../server/distributed/layout.js';

const EMPTY: Layout = { servers: 'machine', hosts: [], nodes: [], nodesCreated: 0, edgePorts: '80,443' };
const GB = 1e9;

test('each flag of up goes to the processes that define it', (t) => {
  const flags = {
    '--hosts': ['3'],
    '--rebalance': [],
    '--encryption-config': ['/keys.yaml'],
    '--audit-log-path': ['/audit.log'],
    '--dns-upstream': ['10.0.0.1'],
  };
  t.deepEqual(routeFlags(flags), {
    host: ['--rebalance', '--encryption-config=/keys.yaml'],
    gateway: ['--encryption-config=/keys.yaml', '--audit-log-path=/audit.log'],
    node: ['--dns-upstream=10.0.0.1'],
  });
});

test('a flag that would have no effect is refused with the reason', (t) => {
  t.throws(() => routeFlags({ '--store': ['redis://x'] }), { message: /--store .* its own NATS and Redis: remove it/ });
  t.throws(() => routeFlags({ '--runtime': ['unix:///run/crio.sock'] }), {
    message: /in containers of a Docker Engine/,
  });
  t.throws(() => routeFlags({ '--service-driver': ['ipvs'] }), { message: /^--service-driver ipvs does not work/ });
  t.throws(() => routeFlags({ '--of-a-later-release': [] }), { message: /none of its processes has that flag/ });
});

test('counts add and remove hosts, but only add nodes', (t) => {
  const three = withCounts(EMPTY, 3, 3);
  const smaller = withCounts(three, 1, 1);
  t.deepEqual(smaller.hosts, ['host-1']);
  t.deepEqual(smaller.nodes, three.nodes);
  t.deepEqual(withCounts(three, undefined, undefined), three);
});

test("a removed host's name is used again, and a removed node's never", (t) => {
  const three = withCounts(EMPTY, 3, 3);
  const holed = { ...three, hosts: ['host-1', 'host-3'], nodes: three.nodes.slice(0, 2) };
  t.is(withHostAdded(holed).hosts.at(-1), 'host-2');
  t.deepEqual(withNodeAdded(holed, 'shop').nodes.at(-1), { name: 'node-4', site: 'shop' });
  t.not(nodeIdOf('id', 'node-1'), nodeIdOf('id', 'node-11'));
});

test('more processes than the memory holds are refused, with the number to leave out', (t) => {
  t.notThrows(() => assertFits(3, 3, { machineBytes: 2 * GB }));
  t.throws(() => assertFits(3, 7, { machineBytes: 2 * GB }), {
    message: /2\.4 GB .* this machine has 2\.0 GB: use 2 fewer/,
  });
  t.notThrows(() => assertFits(3, 7, { machineBytes: 2 * GB, engineBytes: 2 * GB }));
  t.throws(() => assertFits(3, 11, { machineBytes: 64 * GB, engineBytes: 2 * GB }), {
    message: /Docker Engine's machine/,
  });
  t.throws(() => assertFits(1, 33, { machineBytes: 999 * GB }), { message: /at most 32 nodes/ });
});

test('the rules of a cut accept only the listed neighbors, and its end removes them', (t) => {
  const script = isolationScript([{ ip: '172.17.0.5', mac: '02:42:ac:11:00:05' }]);
  t.regex(script, /ether saddr 02:42:ac:11:00:05 accept\ndrop[^]*nexthop 172\.17\.0\.5 accept\ndrop/);
  t.notRegex(isolationScript([]), /saddr|nexthop/);
  t.regex(isolationScript(undefined), /delete table inet troupe-cut-off\n$/);
});
