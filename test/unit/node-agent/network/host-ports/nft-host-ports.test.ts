import test from 'ava';
import { isAbsentAddress } from '../../../../../node-agent/network/host-ports/absent-address.js';
import { ReservedPorts } from '../../../../../networking/services/reserved-ports.js';
import { NftHostPorts } from '../../../../../node-agent/network/host-ports/nft-host-ports.js';
import type { Clock } from '../../../../../runtime/process/clock.js';
import type { Logger } from '../../../../../runtime/process/logger.js';

test("a stack's port on an address that the node lacks is refused, and other ports are not", async (t) => {
  const ports = new NftHostPorts('test', {} as Clock, {} as Logger, new ReservedPorts(), async () => true);
  // No process listens on port 0.
  const check = (hostIP: string, more: object = { relaysLoopback: true }): Promise<void> =>
    ports.assertFree([{ hostIP, hostPort: 0, containerPort: 80, protocol: 'TCP', ...more }]);
  await t.notThrowsAsync(check('192.0.2.1', {}), 'as in Kubernetes, a pod may wait for a floating IP');
  await t.throwsAsync(check('192.0.2.1'), { message: /does not have the address 192\.0\.2\.1/ });
  for (const everywhere of ['', '0.0.0.0', '::']) await t.notThrowsAsync(check(everywhere));
});

test('the loopback address is present', async (t) => {
  t.false(await isAbsentAddress('127.0.0.1'));
});
