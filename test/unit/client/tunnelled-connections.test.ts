import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { Worker } from 'node:worker_threads';
import test from 'ava';
import { ApiConnections } from '../../../client/transport/api-connections.js';
import { rsaCertificate } from '../../harness/fixtures/rsa-certificate.js';

/** Only a server in another thread can answer the handshake before the client's next tick. */
const SERVER = `
  const { parentPort, workerData } = process.getBuiltinModule('worker_threads');
  const server = process.getBuiltinModule('https').createServer(workerData, (_, response) => response.end('served'));
  server.listen(0, '127.0.0.1', () => parentPort.postMessage(server.address().port));
`;

function requestOver(connections: ApiConnections, port: number, silenceMs: number) {
  const dial = async (): Promise<Socket> => {
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'connect');
    return socket;
  };
  const access = { url: 'https://api.example', tls: { rejectUnauthorized: false }, dial };
  return connections.send(access as never, { method: 'GET', target: '/', silenceMs } as never);
}

test('requests through a tunnel succeed however quickly the server answers the handshake', async (t) => {
  const server = new Worker(SERVER, {
    eval: true,
    workerData: { cert: rsaCertificate.chain, key: rsaCertificate.key },
  });
  t.teardown(() => server.terminate());
  const [port] = await once(server, 'message');
  for (let round = 0; round < 30; round++) {
    const connections = new ApiConnections();
    t.is(await text(await requestOver(connections, port, 0)), 'served');
    connections.close();
  }
});

test("a handshake through a tunnel ends with the request's timeout, and when the client closes", async (t) => {
  const silent = createServer((socket) => socket.resume()).listen(0, '127.0.0.1');
  t.teardown(() => silent.close());
  await once(silent, 'listening');
  const { port } = silent.address() as AddressInfo;
  const connections = new ApiConnections();
  await t.throwsAsync(requestOver(connections, port, 100), { message: /no response within 0.1 s$/ });
  const waiting = t.throwsAsync(requestOver(connections, port, 0), { message: /aborted/ });
  const [accepted] = await once(silent, 'connection');
  connections.close();
  await Promise.all([waiting, once(accepted, 'close')]);
});
