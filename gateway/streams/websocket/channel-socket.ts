/** Kubernetes' channel protocol over WebSocket: each message starts with its channel number. */
import type { StreamFrame } from '../../../bus/stream.js';
import type { Disconnect } from '../input-delivery.js';
import type { MessageSocket } from './message-socket.js';

/**
 * With `base64`, the channel number is an ASCII digit and the data is base64. With `closes` (since v5), a message on
 * channel 255 closes the channel that its data names.
 */
export interface ChannelFormat {
  readonly base64: boolean;
  readonly closes: boolean;
}

const CLOSE_CHANNEL = 255;
const DIGIT_ZERO = 0x30;
const noBytes = new Uint8Array();

/** Returns undefined for a message without data. A frame with empty data closes its channel. */
function decodeMessage(message: Buffer, { base64, closes }: ChannelFormat): StreamFrame | undefined {
  if (message.length === 0) return undefined;
  const first = message[0] as number;
  if (closes && first === CLOSE_CHANNEL)
    return message.length < 2 ? undefined : { channel: message[1] as number, data: noBytes };
  const channel = base64 ? first - DIGIT_ZERO : first;
  const data = base64 ? Buffer.from(message.toString('latin1', 1), 'base64') : message.subarray(1);
  return data.length === 0 ? undefined : { channel, data };
}

function encodeMessage({ channel, data }: StreamFrame, { base64 }: ChannelFormat): Uint8Array | string {
  if (base64)
    return (
      String.fromCharCode(DIGIT_ZERO + channel) +
      Buffer.from(data.buffer, data.byteOffset, data.byteLength).toString('base64')
    );
  const message = Buffer.allocUnsafe(1 + data.length);
  message[0] = channel;
  message.set(data, 1);
  return message;
}

export class ChannelSocket {
  constructor(
    private readonly socket: MessageSocket,
    private readonly format: ChannelFormat,
  ) {}

  get gone(): Promise<Disconnect> {
    return this.socket.closed;
  }

  /** A frame with empty data closes its channel. */
  get input(): AsyncIterable<StreamFrame> {
    return decodeFrames(this.socket, this.format);
  }

  /** Empty messages are sent too: they show the client that the connection is open. */
  write(channel: number, data: Uint8Array): Promise<void> {
    return this.socket.send(encodeMessage({ channel, data }, this.format));
  }

  finish(): void {
    this.socket.close();
  }
}

async function* decodeFrames(socket: MessageSocket, format: ChannelFormat): AsyncGenerator<StreamFrame> {
  for await (const message of socket.messages) {
    const frame = decodeMessage(message, format);
    if (frame) yield frame;
  }
}
