/**
 * Copies a client's input to a node, and closes the node's stream once the client is gone. Closing discards what is
 * still queued on the way and kills a command. So after a normal close, the container first gets time to read it all.
 */
import type { BusStream, StreamFrame } from '../../bus/stream.js';
import type { Clock } from '../../runtime/process/clock.js';
import { streamLimits } from './stream-limits.js';

/** `closed` if the client has marked its input as complete, and `broken` if it has merely disappeared. */
export type Disconnect = 'closed' | 'broken';

export interface ClientInput {
  /** Finishes after the client has disconnected, at the latest. Empty data closes its channel. */
  readonly frames: AsyncIterable<StreamFrame>;
  readonly gone: Promise<Disconnect>;
  /** The channel whose data must arrive. */
  readonly channel: number;
  /** How long the container may take after a normal close. */
  readonly deliveryMs: number;
  /** A terminal has no end of input that would make its shell exit. */
  readonly isTerminal?: boolean;
}

export class InputDelivery {
  /** The bytes of input that were passed on so far. */
  bytes = 0;

  constructor(
    private readonly input: ClientInput,
    private readonly node: BusStream,
    private readonly clock: Clock,
  ) {}

  /** The caller must keep reading the node's output, because a container that cannot write may stop reading. */
  start(): void {
    const { gone, deliveryMs, isTerminal } = this.input;
    const copied = this.#copy().catch(() => undefined); // The node closed the stream, which the caller sees too.
    void gone.then(async (disconnect) => {
      if (disconnect === 'broken') return this.node.close();
      this.#closeAfter(deliveryMs);
      await copied;
      if (this.bytes === 0) this.node.close();
      else if (isTerminal) this.#closeAfter(streamLimits.lingerMs);
    });
  }

  async #copy(): Promise<void> {
    const { node, input } = this;
    let hasEnded = false;
    for await (const { channel, data } of input.frames) {
      if (channel === input.channel) {
        this.bytes += data.length;
        hasEnded ||= data.length === 0;
      }
      if (data.length === 0) node.end(channel);
      else await node.write(channel, data);
    }
    if (!hasEnded && !input.isTerminal && this.bytes > 0) node.end(input.channel);
  }

  #closeAfter(ms: number): void {
    const timer = this.clock.after(ms, () => this.node.close());
    void this.node.closed.then(() => timer.cancel());
  }
}
