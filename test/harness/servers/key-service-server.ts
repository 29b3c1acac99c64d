/**
 * A KMS v2 plugin on a Unix socket that "encrypts" by inverting all bits. Its messages are encoded independently of
 * Troupe's encoder, so that they check it.
 */
import { createServer, type ServerHttp2Stream } from 'node:http2';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer as createSocketServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';

const turned = (bytes: Uint8Array): Buffer => Buffer.from(bytes.map((byte) => byte ^ 0xff));

/** All values are shorter than 128 bytes. */
const field = (number: number, value: Uint8Array): Buffer =>
  Buffer.concat([Buffer.from([number * 8 + 2, value.length]), value]);

const answers: Readonly<Record<string, (message: Buffer) => Buffer>> = {
  Status: () =>
    Buffer.concat([field(1, Buffer.from('v2')), field(2, Buffer.from('ok')), field(3, Buffer.from('key-1'))]),
  Encrypt: (message) => {
    const annotation = Buffer.concat([field(1, Buffer.from('a.test')), field(2, Buffer.from([0, 255]))]);
    const clear = message.subarray(2, 2 + message[1]!);
    return Buffer.concat([field(1, turned(clear)), field(2, Buffer.from('key-1')), field(3, annotation)]);
  },
  Decrypt: (message) => {
    if (!message.includes('key-1') || !message.includes('a.test')) throw new Error('no such key');
    return field(1, turned(message.subarray(2, 2 + message[1]!)));
  },
};

function answer(stream: ServerHttp2Stream, target: string, body: Buffer): void {
  stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
  let status = { 'grpc-status': '0', 'grpc-message': '' };
  stream.on('wantTrailers', () => stream.sendTrailers(status));
  try {
    const message = answers[target.replace('/v2.KeyManagementService/', '')]!(body.subarray(5));
    const head = Buffer.alloc(5);
    head.writeUInt32BE(message.length, 1);
    stream.end(Buffer.concat([head, message]));
  } catch (error) {
    status = { 'grpc-status': '5', 'grpc-message': encodeURIComponent((error as Error).message) };
    stream.end();
  }
}

type Ending = { teardown(end: () => void): void };

/** Returns the socket's path. The server stops with the test. */
export function keyServiceServer(t: Ending): Promise<string> {
  const server = createServer();
  server.on('stream', (stream: ServerHttp2Stream, headers) => {
    void buffer(stream).then((body) => answer(stream, String(headers[':path']), body));
  });
  return listening(t, server);
}

/** Returns the socket of a server that accepts connections and never responds. */
export const silentSocket = (t: Ending): Promise<string> =>
  listening(
    t,
    createSocketServer((socket) => socket.resume()),
  );

async function listening(t: Ending, server: Server): Promise<string> {
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-kms-'));
  const socket = path.join(folder, 'kms.sock');
  await new Promise<void>((resolve) => server.listen(socket, resolve));
  t.teardown(() => {
    server.close();
    rmSync(folder, { recursive: true });
  });
  return socket;
}
