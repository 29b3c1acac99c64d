import test from 'ava';
import { isAbsentAddress } from '../../../../../node-agent/network/host-ports/absent-address.js';
import { NftHostPorts } from '../../../../../node-agent/network/host-ports/nft-host-ports.js';
import type { Clock } from '../../../../../runtime/process/clock.js';
import type { Logger } from '../../../../../runtime/process/logger.js';

test('a host port on an address that the node lacks is refused, and one on all addresses is not', async (t) => {
  const ports = new NftHostPorts('test', {} as Clock, {} as Logger, async () => true);
  // No process listens on port 0.
  const check = (hostIP: string): Promise<void> =>
    ports.assertFree([{ hostIP, hostPort: 0, containerPort: 80, protocol: 'TCP' }]);
  await t.throwsAsync(check('192.0.2.1'), { message: /does not have the address 192\.0\.2\.1/ });
  for (const everywhere of ['', '0.0.0.0', '::']) await t.notThrowsAsync(check(everywhere));
});

test('the loopback address is present', async (t) => {
  t.false(await isAbsentAddress('127.0.0.1'));
});
