/** Connects to a pod's port, and copies data between the connection and a BusStream. */
import { connect, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { BusStream } from '../../bus/stream.js';
import type { Clock } from '../../runtime/process/clock.js';
import { streamChannel } from '../../schemas/messages/node-link.js';

const CONNECT_MS = 5_000;

function dial(host: string, port: number, clock: Clock): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, allowHalfOpen: true });
    const timer = clock.after(CONNECT_MS, () => socket.destroy(new Error(`connect to ${host}:${port} timed out`)));
    socket.once('error', reject).once('close', () => timer.cancel());
    socket.once('connect', () => {
      timer.cancel();
      socket.off('error', reject);
      resolve(socket);
    });
  });
}

/** Rejects with the error of the last host. */
export async function dialFirst(hosts: readonly string[], port: number, clock: Clock): Promise<Socket> {
  let failure: unknown = new Error('the pod has no IP address');
  for (const host of hosts) {
    try {
      return await dial(host, port, clock);
    } catch (error) {
      failure = error;
    }
  }
  throw failure;
}

function written(connection: Duplex, data: Uint8Array): Promise<void> {
  return new Promise((resolve) => connection.write(data, () => resolve()));
}

async function pumpIn(stream: BusStream, connection: Duplex): Promise<void> {
  for await (const { channel, data } of stream.frames) {
    if (channel !== streamChannel.data) continue;
    if (data.length === 0) connection.end();
    else if (connection.writable) await written(connection, data);
  }
}

async function pumpOut(connection: Duplex, stream: BusStream): Promise<void> {
  for await (const chunk of connection) await stream.write(streamChannel.data, chunk as Buffer);
  stream.end(streamChannel.data);
}

/** Copies data in both directions until the server closes or the client disconnects. Half-closes are propagated. */
export async function forward(connection: Duplex, stream: BusStream): Promise<void> {
  connection.on('error', () => {});
  pumpIn(stream, connection).catch(() => {});
  const ended = pumpOut(connection, stream).catch(() => {});
  await Promise.race([ended, stream.closed]);
  connection.destroy();
}
