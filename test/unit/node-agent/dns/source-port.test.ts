import type { Socket } from 'node:dgram';
import test from 'ava';
import { DnsServer } from '../../../../node-agent/dns/dns-server.js';

test('a query from port 0, to which no reply can be sent, is dropped', async (t) => {
  const asked: string[] = [];
  const server = await DnsServer.start('127.0.0.1', 0, async (message) => void asked.push(String(message)));
  t.teardown(() => server.stop());
  // Only a raw socket could send it.
  const { udp } = server as unknown as { udp: Socket };
  for (const port of [0, 5_353]) udp.emit('message', Buffer.from(`${port}`), { address: '127.0.0.1', port });
  t.deepEqual(asked, ['5353']);
});
