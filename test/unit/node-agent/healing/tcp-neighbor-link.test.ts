import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import test, { type ExecutionContext } from 'ava';
import { TcpNeighborLink } from '../../../../node-agent/healing/tcp-neighbor-link.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const address = '127.0.0.1';
const REPORT = {
  pods: [{ uid: 'u', addresses: ['10.1.0.2'], state: 'ready' as const }],
  isDetached: true,
  unheard: [],
};
const [a, b, stranger] = [1, 2, 3].map(() => generateKeyPairSync('x25519').privateKey);

async function serve(t: ExecutionContext, onConnection: (socket: Socket) => void) {
  const server = createServer({ allowHalfOpen: true }, (socket) => onConnection(socket.on('error', () => {})));
  await once(server.listen(0, address), 'listening');
  t.teardown(() => void server.close());
  return { server, port: (server.address() as AddressInfo).port };
}

function linkOf(nodeName: string, privateKey = a!, port = 0, clock = new ManualClock()) {
  const link = new TcpNeighborLink({
    nodeName,
    address,
    port,
    privateKey,
    clock,
    random: new SystemRandom(),
    onNeighbors() {},
  });
  link.setNeighbors(
    new Map(Object.entries({ a, b }).map(([name, key]) => [name, { address, key: key!.export({ format: 'jwk' }).x! }])),
  );
  return link;
}

async function nodeB(t: ExecutionContext, report: object = REPORT) {
  const { server, port } = await serve(t, () => {});
  server.close();
  const [link, askers] = [linkOf('b', b, port), [] as string[]];
  await link.listen((asker) => (askers.push(asker) ? (report as never) : 'no-runtime'));
  t.teardown(() => link.close());
  return { link, port, askers };
}

test.serial('a neighbor gets the report, and still finds the machine once the agent is gone', async (t) => {
  const { link, port } = await nodeB(t);
  t.deepEqual(await linkOf('a', a, port).ask('b'), REPORT);
  link.close();
  t.is(await linkOf('a', a, port).ask('b'), 'machine');
});

test.serial('a request with another key, an unknown name or no meaning gets nothing', async (t) => {
  const { port, askers } = await nodeB(t);
  t.is(await linkOf('a', stranger, port).ask('b'), 'machine');
  t.is(await linkOf('c', a, port).ask('b'), 'machine');
  for (const text of ['', 'GET /', 'x'.repeat(100_000)])
    t.is((await buffer(connect(port, address).end(text)).catch(() => '')).length, 0);
  t.deepEqual(askers, []);
});

test.serial('a recorded report does not count a second time', async (t) => {
  const real = await nodeB(t);
  let recorded: Promise<Buffer> | undefined;
  const { port } = await serve(t, (socket) => {
    recorded ??= buffer(socket.pipe(connect(real.port, address)));
    void recorded.then((reply) => socket.resume().end(reply));
  });
  const link = linkOf('a', a, port);
  t.deepEqual([await link.ask('b'), await link.ask('b')], [REPORT, 'machine']);
});

test.serial('a malformed or oversized report is ignored', async (t) => {
  for (const report of [
    { pods: [null], unheard: [] },
    { ...REPORT, more: 'x'.repeat(2e6) },
  ])
    t.is(await linkOf('a', a, (await nodeB(t, report)).port).ask('b'), 'machine');
});

test.serial('a connection that is not established in time means silence', async (t) => {
  const clock = new ManualClock();
  const asked = linkOf('a', a, (await serve(t, (socket) => socket.destroy())).port, clock).ask('b');
  clock.jump(2_000);
  t.is(await asked, 'silent');
});

test.serial('an agent without its runtime says so, and one that does not read its connection hangs', async (t) => {
  t.is(await linkOf('a', a, (await nodeB(t, 'no-runtime' as never)).port).ask('b'), 'no-runtime');
  const clock = new ManualClock();
  const requested = Promise.withResolvers<Socket>();
  const { port } = await serve(t, (socket) => socket.once('data', () => requested.resolve(socket)));
  const asked = linkOf('a', a, port, clock).ask('b');
  const socket = await requested.promise;
  clock.jump(4_000);
  t.is(await asked, 'hung');
  socket.destroy();
});
