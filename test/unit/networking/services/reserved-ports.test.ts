import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import test, { type ExecutionContext } from 'ava';
import {
  DEFAULT_DASHBOARD_PORT,
  dashboardPortsOf,
  forwarderPortsOf,
} from '../../../../features/dashboard/listeners/loopback-ports.js';
import { reserveDashboard } from '../../../../fleet/supervisor/process-addresses.js';
import { ownerOnEveryNode, ReservedPorts } from '../../../../networking/services/reserved-ports.js';
import type { FeedSubscriptions } from '../../../../node-agent/feeds/feed-subscriptions.js';
import { findUnavailableAddresses } from '../../../../node-agent/ingress-proxy/unavailable-addresses.js';
import { NftHostPorts } from '../../../../node-agent/network/host-ports/nft-host-ports.js';
import { PROBE_PORT, VXLAN_PORT } from '../../../../node-agent/network/machines/peer-routes.js';
import { WIREGUARD_PORT } from '../../../../node-agent/network/machines/wireguard-peers.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { FIXED_PORTS } from '../../../../schemas/fleet/fleet-ports.js';
import type { Fleet } from '../../../../schemas/fleet/machines.js';
import { serviceFeed } from '../../../../schemas/messages/service-feeds.js';
import { DEFAULT_API_PORT } from '../../../../server/api/api-ports.js';
import { LoopbackPorts } from '../../../../server/node/container/loopback-ports.js';
import { waitFor } from '../../../harness/deadlines.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const LOOPBACK = '127.0.0.1';

async function listen(t: ExecutionContext): Promise<{ server: Server; port: number }> {
  const server = createServer((socket) => socket.destroy()).listen(0, LOOPBACK);
  t.teardown(() => void server.close());
  await once(server, 'listening');
  return { server, port: (server.address() as AddressInfo).port };
}

/** Returns the port of a server that has stopped. */
async function aFreePort(t: ExecutionContext): Promise<number> {
  const { server, port } = await listen(t);
  await once(server.close(), 'close');
  return port;
}

async function isOpen(host: string, port: number): Promise<boolean> {
  const socket = connect(port, host);
  const result = await once(socket, 'connect').then(
    () => true,
    () => false,
  );
  socket.destroy();
  return result;
}

test("the list has the usual port of each of Troupe's servers", (t) => {
  const reserved = new ReservedPorts();
  const dashboards = [...dashboardPortsOf(undefined, undefined), ...forwarderPortsOf(undefined)].filter(Boolean);
  for (const port of [DEFAULT_API_PORT, ...dashboards, ...FIXED_PORTS])
    t.truthy(reserved.ownerOnLocalhost(port), String(port));
  for (const port of [VXLAN_PORT, PROBE_PORT, WIREGUARD_PORT]) t.truthy(ownerOnEveryNode(`${port}/UDP`), String(port));
});

test('a server reserves its port only where it listens', (t) => {
  const reserved = new ReservedPorts([
    { host: '10.0.0.1', port: 7_001 },
    { host: '0.0.0.0', port: 7_002 },
    { host: LOOPBACK, port: 7_003 },
    { host: 'hub.example', port: 443 },
  ]);
  const portsAt = (address: string): number[] =>
    [443, 7_001, 7_002, 7_003, DEFAULT_DASHBOARD_PORT].filter((port) => reserved.at(address).has(`${port}/TCP`));
  t.deepEqual(portsAt('10.0.0.1'), [7_001, 7_002]);
  t.deepEqual(portsAt('10.244.0.1'), [7_002]);
  for (const address of [LOOPBACK, '::1', '0.0.0.0']) t.deepEqual(portsAt(address), [7_002, 7_003, 6_480], address);
});

test("a node in a container does not get a stopped server's port on localhost", async (t) => {
  const [own, other] = [await aFreePort(t), await aFreePort(t)];
  const lines: string[] = [];
  const reserved = new ReservedPorts([{ host: LOOPBACK, port: own }]);
  const ports = new LoopbackPorts(
    (_, socket) => socket.destroy(),
    (line) => lines.push(line),
    reserved,
  );
  t.teardown(() => ports.close());
  for (let round = 0; round < 2; round++) await ports.set([own, other]);
  t.deepEqual([await isOpen(LOOPBACK, own), await isOpen(LOOPBACK, other), ports.unavailable], [false, true, []]);
  t.deepEqual(lines, [
    `The node's port ${own} is not available on localhost: Troupe reserves it for one of the cluster's servers.`,
  ]);
});

test("a stack gets neither a stopped server's port, nor ::1 beside a server that has only 127.0.0.1", async (t) => {
  const [own, { port: used }, free] = [await aFreePort(t), await listen(t), await aFreePort(t)];
  const ports = [own, used, free].map((port) => ({ name: '', protocol: 'TCP', port }));
  // Nothing listens at this cluster IP.
  const services = new Map([['a/web', { type: 'LoadBalancer', isPublished: true, clusterIPs: ['127.0.0.2'], ports }]]);
  const subscribe = (feed: object) => ({ items: feed === serviceFeed ? services : new Map(), onChange() {} });
  const reserved = new ReservedPorts([{ host: LOOPBACK, port: own }]);
  const hostPorts = new NftHostPorts('test', new ManualClock(), silentLogger, reserved);
  t.teardown(() => hostPorts.stop());
  hostPorts.followPublishedPorts({ subscribe } as unknown as FeedSubscriptions);
  const hasIpv6 = !(await findUnavailableAddresses(['[::1]:0']))[0];
  await waitFor(() => isOpen(hasIpv6 ? '::1' : LOOPBACK, free));
  t.deepEqual(
    [await isOpen(LOOPBACK, own), await isOpen('::1', own), await isOpen('::1', used)],
    [false, false, false],
  );
});

test("a Gateway's listener does not get a stopped server's port, even if the proxy has it already", async (t) => {
  const [own, other] = [await aFreePort(t), await aFreePort(t)];
  const places = [own, other].map((port) => `${LOOPBACK}:${port}`);
  const reserved = new ReservedPorts([{ host: '0.0.0.0', port: own }]);
  for (const held of [[], places])
    t.deepEqual(await findUnavailableAddresses(places, new Set(held), reserved), [
      { place: places[0], why: "Troupe reserves the port for one of the cluster's servers" },
    ]);
});

test("a pod does not get a stopped server's port as its host port", async (t) => {
  const reserved = new ReservedPorts([{ host: '192.0.2.1', port: 7_443 }]);
  const hostPorts = new NftHostPorts('test', new ManualClock(), silentLogger, reserved);
  const port = { hostIP: '192.0.2.1', hostPort: 7_443, containerPort: 80, protocol: 'TCP' } as const;
  await t.throwsAsync(hostPorts.assertFree([port]), { message: /^hostPort 7443\/TCP: Troupe reserves this port/ });
});

test("a control-plane node's agent receives the team dashboard's port", (t) => {
  const fleet = { nonVoting: { address: '10.0.0.1' } } as Fleet;
  const reservedWith = (flags: Record<string, string[]>): string | undefined =>
    reserveDashboard(fleet, { flags, files: {} })[0]?.split('=')[1];
  const url = { '--dashboard-url': ['https://troupe.example'] };
  t.is(reservedWith({}), undefined);
  t.is(reservedWith(url), '10.0.0.1:443');
  t.is(reservedWith({ ...url, '--dashboard-listen': ['0.0.0.0:8443'] }), '10.0.0.1:8443');
  t.is(reservedWith({ ...url, '--dashboard-listen': ['127.0.0.1:8443'] }), '127.0.0.1:8443');
});
