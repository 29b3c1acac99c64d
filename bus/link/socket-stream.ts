/** Adapts a TCP connection to a BusStream, so that it can be carried to or from the node's container. */
import { connect, type Socket } from 'node:net';
import { createStreamPair } from '../memory-stream.js';
import type { BusStream } from '../stream.js';
import { toDuplex } from '../stream-duplex.js';
import { streamChannel } from '../../schemas/messages/node-link.js';

/** The socket must allow half-open connections. An error on either side destroys the other. */
export function streamOfSocket(socket: Socket): BusStream {
  const [near, far] = createStreamPair();
  const peer = toDuplex(near, streamChannel.data);
  socket.setNoDelay().on('error', (error) => near.close(error));
  peer.on('error', () => socket.destroy());
  socket.once('close', () => near.close());
  // The peer is gone: deliver what it has sent, then close.
  void near.closed.then(() => {
    if (socket.writableFinished) socket.destroy();
    else socket.once('finish', () => socket.destroy());
  });
  void (async () => {
    for await (const chunk of socket.iterator({ destroyOnReturn: false }))
      await near.write(streamChannel.data, chunk as Buffer);
    near.end(streamChannel.data);
  })().catch(() => {}); // One of the handlers above closes both sides.
  peer.pipe(socket);
  return far;
}

export const dialAsStream = (host: string, port: number): BusStream =>
  streamOfSocket(connect({ host, port, allowHalfOpen: true }));
