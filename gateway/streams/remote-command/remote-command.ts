/** Connects a client's exec or attach channels to those of a container. */
import type { BusStream, StreamFrame } from '../../../bus/stream.js';
import { InternalError, type Status } from '../../../schemas/errors.js';
import { streamChannel } from '../../../schemas/messages/node-link.js';
import { statusOf } from '../node-streams.js';

/** A client on any transport. Channels have Kubernetes' numbers. */
export interface RemoteCommandClient {
  /** The stdin and resize frames, until the client disconnects. Empty data closes its channel. */
  readonly input: AsyncIterable<StreamFrame>;
  readonly gone: Promise<void>;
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
): Promise<void> {
  const sendOutcome = (outcome: Uint8Array) => client.write(streamChannel.error, outcome).catch(() => undefined);
  try {
    const node = await open();
    const outcome = await copyStreams(client, node);
    if (outcome) await sendOutcome(outcomeBytes(outcome, format));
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

/** Copies in both directions. Returns the result, or undefined if the client disconnected first. */
async function copyStreams(client: RemoteCommandClient, node: BusStream): Promise<Status | undefined> {
  let hasLeft = false;
  void client.gone.then(() => {
    hasLeft = true;
    node.close();
  });
  copyInput(client, node).catch(() => undefined); // The node closed the stream, and its result says why.
  try {
    const outcome = await copyOutput(node, client);
    if (hasLeft) return undefined;
    if (outcome) return outcome;
    const error = await node.closed;
    return statusOf(error ?? new InternalError('the stream to the container ended early'));
  } finally {
    node.close();
  }
}

async function copyInput(client: RemoteCommandClient, node: BusStream): Promise<void> {
  for await (const { channel, data } of client.input) {
    if (channel !== streamChannel.stdin && channel !== streamChannel.resize) continue;
    if (data.length === 0) node.end(channel);
    else await node.write(channel, data);
  }
}

async function copyOutput(node: BusStream, client: RemoteCommandClient): Promise<Status | undefined> {
  for await (const { channel, data } of node.frames) {
    if (channel === streamChannel.error) return JSON.parse(Buffer.from(data).toString()) as Status;
    if (data.length === 0) continue;
    try {
      await client.write(channel, data);
    } catch {
      return undefined; // The client has disconnected.
    }
  }
  return undefined;
}
