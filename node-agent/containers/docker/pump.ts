/** Copies bytes between a hijacked Docker connection and a BusStream, with backpressure. */
import type { Socket } from 'node:net';
import type { BusStream } from '../../../bus/stream.js';
import { streamChannel } from '../../../schemas/messages/node-link.js';
import { FrameParser, RawParser } from './frames.js';

export interface PumpOptions {
  readonly tty: boolean;
  /** Whether to forward the client's input to the process. */
  readonly stdin: boolean;
  /**
   * Resizes the terminal, in characters. Later input waits for the resize, so that a command started afterwards sees
   * the new size.
   */
  readonly onResize: (size: { readonly w: number; readonly h: number }) => Promise<unknown>;
  readonly onOutput?: () => void;
}

function whenDrained(socket: Socket, data: Uint8Array): Promise<void> {
  if (socket.destroyed || !socket.writable || socket.write(data)) return Promise.resolve();
  return new Promise((resolve) => {
    const done = () => {
      socket.off('drain', done).off('close', done);
      resolve();
    };
    socket.once('drain', done).once('close', done);
  });
}

/** Parses `{"Width":80,"Height":24}`. Anything else is ignored. */
function sizeOf(data: Uint8Array): { w: number; h: number } | undefined {
  try {
    const { Width: w, Height: h } = JSON.parse(Buffer.from(data).toString()) as { Width?: number; Height?: number };
    return Number.isInteger(w) && Number.isInteger(h) ? { w: w as number, h: h as number } : undefined;
  } catch {
    return undefined;
  }
}

async function pumpIn(stream: BusStream, socket: Socket, options: PumpOptions): Promise<void> {
  for await (const { channel, data } of stream.frames) {
    if (channel === streamChannel.resize) {
      const size = sizeOf(data);
      if (size) await options.onResize(size).catch(() => {});
    } else if (channel === streamChannel.stdin && options.stdin) {
      if (data.length === 0) socket.end();
      else await whenDrained(socket, data);
    }
  }
}

async function pumpOut(socket: Socket, stream: BusStream, { tty, onOutput }: PumpOptions): Promise<void> {
  const parser = tty ? new RawParser() : new FrameParser();
  for await (const chunk of socket) {
    for (const { source, data } of parser.push(chunk as Buffer)) {
      if (data.length === 0) continue;
      onOutput?.();
      await stream.write(streamChannel[source], data);
    }
  }
}

/**
 * Resolves when the process's output has ended (`output-ended`) or the client has disconnected (`client-gone`), and
 * closes the connection.
 */
export async function pump(
  socket: Socket,
  stream: BusStream,
  options: PumpOptions,
): Promise<'output-ended' | 'client-gone'> {
  socket.on('error', () => {}); // An error shows as the end of the output.
  pumpIn(stream, socket, options).catch(() => {});
  const ended = pumpOut(socket, stream, options).then(
    () => 'output-ended' as const,
    () => 'output-ended' as const,
  );
  const gone = stream.closed.then(() => 'client-gone' as const);
  try {
    return await Promise.race([ended, gone]);
  } finally {
    socket.destroy();
  }
}
