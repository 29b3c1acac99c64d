import { once } from 'node:events';
import { appendFileSync, mkdtempSync, readFileSync, renameSync, statSync, rmSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { duplexPair } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import test, { type ExecutionContext } from 'ava';
import { Link } from '../../../../bus/link/link.js';
import { LinkStreams } from '../../../../bus/link/link-streams.js';
import { LogMirror, readLogPieces } from '../../../../server/node/container/log-mirror.js';
import { ReservedPorts } from '../../../../networking/services/reserved-ports.js';
import { LoopbackPorts } from '../../../../server/node/container/loopback-ports.js';
import { BASE_IMAGE } from '../../../../server/node/container/base-image.js';
import { PACKAGED_NODE_VERSION } from '../../../../tools/package/packaged-node.js';
import { dialAsStream, streamOfSocket } from '../../../../bus/link/socket-stream.js';
import { root } from '../../../harness/source-rules.js';

const LOOPBACK = '127.0.0.1';

async function listening(t: ExecutionContext, server: Server): Promise<number> {
  await once(server.listen(0, LOOPBACK), 'listening');
  t.teardown(() => void server.close());
  return (server.address() as AddressInfo).port;
}

/** A port whose connections go through a link to `target`. */
function forwardedTo(t: ExecutionContext, target: number): Promise<number> {
  const [near, far] = duplexPair().map((side) => new LinkStreams(new Link(side)));
  far!.handle('port', () => dialAsStream(LOOPBACK, target));
  return listening(
    t,
    createServer({ allowHalfOpen: true }, (socket) => near!.connect(streamOfSocket(socket), 'port')),
  );
}

function aDirectory(t: ExecutionContext): string {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-test-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  return directory;
}

test('a forwarded connection delivers a large reply that the server sends after the client has finished', async (t) => {
  const echo = createServer({ allowHalfOpen: true }, (socket) => {
    const chunks: Buffer[] = [];
    socket.on('data', (chunk: Buffer) => chunks.push(chunk)).once('end', () => socket.end(Buffer.concat(chunks)));
  });
  const port = await forwardedTo(t, await listening(t, echo));
  const sent = Buffer.alloc(8 * 1_024 * 1_024, 'abcdefg');
  t.true((await buffer(connect({ host: LOOPBACK, port, allowHalfOpen: true }).end(sent))).equals(sent));
});

test('a reset on either side of a forwarded connection closes the other', async (t) => {
  const server = createServer({ allowHalfOpen: true });
  const port = await forwardedTo(t, await listening(t, server));
  for (const isClientReset of [true, false]) {
    const client = connect(port, LOOPBACK);
    const [[accepted]] = await Promise.all([once(server, 'connection'), once(client, 'connect')]);
    const [reset, other] = isClientReset ? [client, accepted] : [accepted, client];
    const ended = new Promise((resolve) => other.once('end', resolve).once('error', resolve).resume());
    reset.resetAndDestroy();
    await t.notThrowsAsync(ended);
    other.destroy();
  }
});

test('a port that another process uses is reported once, with the fix', async (t) => {
  const port = await listening(t, createServer());
  const lines: string[] = [];
  const ports = new LoopbackPorts(
    () => {},
    (line) => lines.push(line),
    new ReservedPorts(),
  );
  for (let round = 0; round < 3; round++) await ports.set([port]);
  t.deepEqual(ports.unavailable, [port]);
  await ports.close();
  t.deepEqual(lines, [
    `The node's port ${port} is not available on localhost: another process uses it. For Ingresses, choose other ports with --edge-ports.`,
  ]);
});

test('the mirrored log has every line once, across a rotation and a restart of the container', (t) => {
  const [own, container] = [aDirectory(t), aDirectory(t)];
  const file = path.join(own, 'troupe.log');
  const poll = () => {
    const mirror = new LogMirror(container);
    mirror.append(readLogPieces(own, mirror.append([])));
  };
  appendFileSync(file, 'one\n');
  poll();
  appendFileSync(file, 'two\n');
  renameSync(file, `${file}.1`);
  appendFileSync(file, 'three\n');
  for (let round = 0; round < 3; round++) poll();
  t.is(readFileSync(path.join(container, 'troupe.log'), 'utf8'), 'one\ntwo\nthree\n');
  t.is(statSync(path.join(container, 'troupe.log')).mode & 0o777, 0o600);
});

test("the node's image and the Compose example have the version of Node.js that the packages have", (t) => {
  t.true(BASE_IMAGE.startsWith(`node:${PACKAGED_NODE_VERSION}-`));
  const dockerfile = readFileSync(path.join(root, 'deploy/compose/Dockerfile'), 'utf8');
  t.deepEqual(dockerfile.match(/(?<=^FROM )\S+/gm), [BASE_IMAGE, BASE_IMAGE]);
});
