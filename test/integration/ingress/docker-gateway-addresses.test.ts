/** Gateways on a machine that serves its network: addresses from the pool, and ports that another process holds. */
import { once } from 'node:events';
import { createServer } from 'node:net';
import path from 'node:path';
import test from 'ava';
import { machineAddress } from '../../../server/process/machine-address.js';
import { until } from '../../harness/deadlines.js';
import { findServer } from '../../harness/programs/debian-binary.js';
import { requestProxy } from '../../harness/cluster/ingress-proxy-fixture.js';
import { freePort } from '../../harness/cluster/nats-server.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { startTroupe } from '../../harness/cluster/troupe-process.js';

/**
 * The address in the tests' own network (tools/test-runner/test-engine.ts), where nothing else uses the pool's
 * addresses.
 */
const MACHINE = '192.168.77.2';
const POOL = ['192.168.77.200', '192.168.77.201'] as const;

const found = findServer('haproxy');
const why =
  (await findSkipReason({ runtime: 'docker' })) ??
  (found.binary === undefined ? found.why : undefined) ??
  (machineAddress() === MACHINE ? undefined : "it adds addresses, so it takes a network of the tests' own");
const check = why ? test.skip : test.serial;

const apiVersion = 'gateway.networking.k8s.io/v1';

/** A Gateway with a route that redirects to the Gateway's name, which identifies it without any pod. */
const aGateway = (name: string, port: number, more: object = {}) => [
  {
    apiVersion,
    kind: 'Gateway',
    metadata: { name },
    spec: { gatewayClassName: 'troupe', listeners: [{ name: 'http', port, protocol: 'HTTP' }], ...more },
  },
  {
    apiVersion,
    kind: 'HTTPRoute',
    metadata: { name },
    spec: {
      parentRefs: [{ name }],
      rules: [{ filters: [{ type: 'RequestRedirect', requestRedirect: { hostname: name } }] }],
    },
  },
];

check(
  `further Gateways get addresses from the pool, and report which process holds their port${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    const [http, https, wanted] = [await freePort(), await freePort(), await freePort()];
    const troupe = await startTroupe(t, {
      runtime: 'docker',
      api: `${MACHINE}:0`,
      flags: ['--edge-ports', `${http},${https}`, '--load-balancer-pool', POOL.join('-')],
      as: { env: { PATH: `${path.dirname(found.binary!)}:${process.env['PATH']}` } },
    });
    const k = troupe.kubectl;
    const answersAs = (name: string, address: string, port = http) =>
      until(
        () => requestProxy({ address, http: port, https }, { host: 'any.example' }).catch(() => undefined),
        (answer) => answer?.headers.location?.startsWith(`http://${name}:`) === true,
      );
    const isAt = async (name: string, address: string) => {
      await until(
        () => k.get(`gateway ${name}`),
        ({ status }) => status.addresses?.[0]?.value === address,
        60_000,
      );
      await answersAs(name, address);
    };
    await k.apply(...aGateway('a', 80));
    await isAt('a', MACHINE);
    await k.apply(...aGateway('b', 80, { infrastructure: { labels: { team: 'shop' } } }));
    await isAt('b', POOL[0]);
    await k.apply(...aGateway('c', 80, { addresses: [{ value: POOL[1] }] }));
    await isAt('c', POOL[1]);
    await answersAs('a', MACHINE);
    t.is(await k.ok('get services -l team=shop -o name'), 'service/b-troupe\n');

    await k.apply(...aGateway('d', 80));
    await k.ok('delete gateway b');
    await isAt('d', POOL[0]);

    const other = createServer((socket) => socket.destroy()).listen(wanted, MACHINE);
    t.teardown(() => void other.close());
    await once(other, 'listening');
    await k.apply(...aGateway('e', wanted));
    const told = await until(
      () => k.ok('get events --field-selector involvedObject.name=e,reason=PortUnavailable -o jsonpath={..message}'),
      (text) => text !== '',
    );
    t.regex(
      told,
      new RegExp(`^node \\S+: ${MACHINE}:${wanted}: the port is in use by .+ \\(process ${process.pid}\\)`),
    );
    other.close();
    await answersAs('e', MACHINE, wanted);
    t.notRegex(await k.ok('get events -A'), /no such address|ServiceRefused/);
  },
);
