/** Forwards one connection to a pod's port, over any transport. */
import type { BusStream, StreamFrame } from '../../../bus/stream.js';
import type { Clock } from '../../../runtime/process/clock.js';
import { streamChannel } from '../../../schemas/messages/node-link.js';
import type { PodTarget } from '../pod-target.js';
import { type Disconnect, InputDelivery } from '../input-delivery.js';
import { statusOf } from '../node-streams.js';
import { streamLimits } from '../stream-limits.js';

/** The client side of a forwarded connection. */
export interface PortClient {
  /** Finishes when the client closes its side. */
  readonly input: AsyncIterable<Uint8Array>;
  readonly gone: Promise<Disconnect>;
  /** Resolves when more may be written. Rejects once the client has disconnected. */
  write(data: Uint8Array): Promise<void>;
  fail(message: string): Promise<void>;
  /** Signals that the pod will send nothing more. */
  finish(): void;
}

/** The bytes of output per byte of input that still count as replies. */
const REPLY_RATIO_MAX = 16;

export type OpenPort = (port: number) => Promise<BusStream>;

/** Resolves when the connection is closed. Never rejects. */
export async function forwardPort(
  client: PortClient,
  port: number,
  target: PodTarget,
  open: OpenPort,
  clock: Clock,
): Promise<void> {
  try {
    const node = await open(port);
    const input = { frames: inputOf(client), gone: client.gone, channel: streamChannel.data };
    const delivery = new InputDelivery({ ...input, deliveryMs: streamLimits.portDeliveryMs }, node, clock);
    delivery.start();
    try {
      await copyOutput(node, client, delivery);
      const error = await node.closed;
      if (error) throw error;
    } finally {
      node.close();
    }
  } catch (error) {
    const { message = '', details } = statusOf(error);
    const reason = details?.causes?.[0]?.message ?? message; // Omits the "Internal error occurred" prefix.
    await client
      .fail(`error forwarding port ${port} to pod ${target.pod}, uid ${target.uid}: ${reason}`)
      .catch(() => undefined);
  } finally {
    client.finish();
  }
}

async function* inputOf({ input }: PortClient): AsyncGenerator<StreamFrame> {
  const channel = streamChannel.data;
  for await (const data of input) yield { channel, data };
  yield { channel, data: new Uint8Array() };
}

/**
 * Copies until the stream closes. Without a client, replies to the remaining input are dropped. Output that far exceeds
 * the input is an abandoned download, which is stopped.
 */
async function copyOutput(node: BusStream, client: PortClient, delivery: InputDelivery): Promise<void> {
  let droppedBytes = 0;
  for await (const { data } of node.frames) {
    if (data.length === 0) continue;
    try {
      await client.write(data);
    } catch {
      droppedBytes += data.length;
      if (droppedBytes > REPLY_RATIO_MAX * delivery.bytes + streamLimits.outputBytesMax) return node.close();
    }
  }
}

/** Throws an Error with the kubelet's message. */
export function parsePort(text: string): number {
  const port = /^\d{1,5}$/.test(text) ? Number(text) : Number.NaN;
  if (!(port <= 65_535))
    throw new Error(
      `unable to parse ${JSON.stringify(text)} as a port: strconv.ParseUint: parsing ${JSON.stringify(text)}: invalid syntax`,
    );
  if (port < 1) throw new Error(`port ${JSON.stringify(text)} must be > 0`);
  return port;
}
