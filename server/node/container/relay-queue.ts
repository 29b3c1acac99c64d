/**
 * Connects clients to a server through channels that are expensive to open. When the server restarts, all clients
 * reconnect at once, and give up and retry while they wait. A channel for each attempt would overload the machine for
 * good, so few are opened at a time, and each goes to the newest client that is still waiting.
 */
import { type Duplex, PassThrough } from 'node:stream';
import { pipeline } from 'node:stream/promises';

interface Waiting {
  readonly client: Duplex;
  /** Reads ahead, because an unread socket does not report that its peer has closed it. */
  readonly received: PassThrough;
}

export interface Channels {
  open(): Promise<Duplex>;
  /** Converts what the channel delivers into what the server has sent. */
  decode(chunks: AsyncIterable<Buffer>): AsyncIterable<Uint8Array>;
}

const OPENING_MAX = 2;

export class RelayQueue {
  readonly #waiting = new Set<Waiting>();
  #opening = 0;

  constructor(private readonly channels: Channels) {}

  add(client: Duplex): void {
    const waiting = { client, received: client.pipe(new PassThrough()) };
    this.#waiting.add(waiting);
    client.on('error', () => {}); // The socket closes too.
    client.once('close', () => {
      if (this.#waiting.delete(waiting) || !client.readableEnded) waiting.received.destroy();
    });
    this.#openMore();
  }

  #openMore(): void {
    while (this.#opening < Math.min(OPENING_MAX, this.#waiting.size)) void this.#open();
  }

  async #open(): Promise<void> {
    this.#opening++;
    const channel = await this.channels.open().catch(() => undefined);
    this.#opening--;
    const newest = [...this.#waiting].at(-1);
    if (newest) this.#waiting.delete(newest);
    this.#openMore();
    if (newest && channel)
      await pipeline(newest.received, channel, (chunks) => this.channels.decode(chunks), newest.client).catch(() => {});
    newest?.client.destroy();
    channel?.destroy();
  }
}
