import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import test from 'ava';
import { Uplink } from '../../../../fleet/distributed/uplink.js';

test('a cut stalls a connection without losing data, and refuses new ones', async (t) => {
  let received = '';
  const server = createServer((socket) => socket.on('data', (chunk) => (received += chunk)).pipe(socket));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const uplink = new Uplink((server.address() as AddressInfo).port);
  const port = await uplink.listen();
  const agent = connect(port, '127.0.0.1');
  t.teardown(() => {
    agent.destroy();
    uplink.close();
    server.close();
  });
  agent.write('before ');
  await once(agent, 'data');
  uplink.setCut(true);
  agent.write('during');
  await once(connect(port, '127.0.0.1').resume(), 'close');
  t.is(received, 'before ');
  uplink.setCut(false);
  t.is(String(await once(agent, 'data')), 'during');
});
