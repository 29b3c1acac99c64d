/** Connects a client's exec or attach channels to those of a container. */
import type { BusStream, StreamFrame } from '../../../bus/stream.js';
import type { Clock } from '../../../runtime/process/clock.js';
import { InternalError, type Status } from '../../../schemas/errors.js';
import { streamChannel } from '../../../schemas/messages/node-link.js';
import { type Disconnect, InputDelivery } from '../input-delivery.js';
import { statusOf } from '../node-streams.js';
import { streamLimits } from '../stream-limits.js';
import type { StreamOptions } from './command-options.js';

/** A client on any transport. Channels have Kubernetes' numbers. */
export interface RemoteCommandClient {
  /** The stdin and resize frames, until the client disconnects. Empty data closes its channel. */
  readonly input: AsyncIterable<StreamFrame>;
  readonly gone: Promise<Disconnect>;
  readonly options: StreamOptions;
  /** Resolves when more may be written, and rejects once the client has disconnected. Unrequested output is dropped. */
  write(channel: number, data: Uint8Array): Promise<void>;
  /** Closes after all output has been sent. Idempotent. */
  finish(): void;
}

/**
 * The format of the result on the error channel. Since v4 it is a Status. Earlier protocols send plain text on failure
 * and nothing on success.
 */
export type OutcomeFormat = 'status' | 'text';

/** Resolves when both sides are closed. Never rejects. */
export async function runRemoteCommand(
  client: RemoteCommandClient,
  format: OutcomeFormat,
  open: () => Promise<BusStream>,
  clock: Clock,
): Promise<void> {
  const sendOutcome = (outcome: Uint8Array) => client.write(streamChannel.error, outcome).catch(() => undefined);
  try {
    const node = await open();
    await sendOutcome(outcomeBytes(await copyStreams(client, node, clock), format));
  } catch (error) {
    await sendOutcome(outcomeBytes(statusOf(error), format));
  } finally {
    client.finish();
  }
}

function outcomeBytes(status: Status, format: OutcomeFormat): Uint8Array {
  if (format === 'status') return Buffer.from(JSON.stringify(status));
  return Buffer.from(status.status === 'Success' ? '' : (status.message ?? ''));
}

/** Copies in both directions, and returns the result. */
async function copyStreams(client: RemoteCommandClient, node: BusStream, clock: Clock): Promise<Status> {
  const input = {
    frames: inputOf(client),
    gone: client.gone,
    channel: streamChannel.stdin,
    isTerminal: client.options.tty,
  };
  new InputDelivery({ ...input, deliveryMs: streamLimits.commandDeliveryMs }, node, clock).start();
  try {
    const outcome = await copyOutput(node, client);
    if (outcome) return outcome;
    const error = await node.closed;
    return statusOf(error ?? new InternalError('the stream to the container ended early'));
  } finally {
    node.close();
  }
}

async function* inputOf({ input }: RemoteCommandClient): AsyncGenerator<StreamFrame> {
  for await (const frame of input)
    if (frame.channel === streamChannel.stdin || frame.channel === streamChannel.resize) yield frame;
}

/** Output is dropped once the client has disconnected. */
async function copyOutput(node: BusStream, client: RemoteCommandClient): Promise<Status | undefined> {
  for await (const { channel, data } of node.frames) {
    if (channel === streamChannel.error) return JSON.parse(Buffer.from(data).toString()) as Status;
    if (data.length > 0) await client.write(channel, data).catch(() => undefined);
  }
  return undefined;
}
