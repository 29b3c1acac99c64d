import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import test from 'ava';
import { fleetPorts } from '../../../../schemas/fleet/fleet-ports.js';
import type { JoinTarget } from '../../../../fleet/join/join-client.js';
import { checkNetwork } from '../../../../fleet/install/check-network.js';
import type { JoinToken } from '../../../../schemas/fleet/join-token.js';

test('a cluster of a release without the network check can be joined, with a warning', async (t) => {
  const server = createServer((socket) => socket.destroy());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close());
  const { port } = server.address() as AddressInfo;
  const ports = { ...fleetPorts, api: port, nats: port };
  const fleet = { machine: 'm1', controlMachines: [{ name: 'm1', address: '127.0.0.1' }], ports };
  const target = { facts: { fleet } } as unknown as JoinTarget;
  const own = { name: 'm2', address: '127.0.0.2' };
  const { problems, warnings } = await checkNetwork(target, { isControl: true } as JoinToken, own);
  t.deepEqual(problems, []);
  t.regex(warnings.join(), /m1 runs a version that cannot test the other ports/);
});
