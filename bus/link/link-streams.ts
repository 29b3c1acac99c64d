/** Carries any number of BusStreams over a Link. Each has its own backpressure, so a slow one delays no other. */
import { NoResponderError } from '../bus.js';
import { decodeError, encodeError } from '../error-record.js';
import type { BusStream, StreamFrame } from '../stream.js';
import type { Link } from './link.js';

/** Frames of one stream that the peer has not accepted yet. Each has at most 64 KiB. */
const FRAMES_IN_FLIGHT_MAX = 8;

/** Returns the stream to connect the caller to. */
type StreamOpener = (argument: never) => BusStream | Promise<BusStream>;

export class LinkStreams {
  /** The side that opened a stream knows it by a positive ID, and the other side by the negative one. */
  readonly #streams = new Map<number, BusStream>();
  readonly #openers = new Map<string, StreamOpener>();
  #lastId = 0;
  #isClosed = false;

  constructor(private readonly link: Link) {
    link.handle('stream-open', async ([id, name, argument]: [number, string, never]) => {
      const open = this.#openers.get(name);
      if (!open) throw new NoResponderError(`no handler for the stream ${name}`);
      void this.#carry(-id, await open(argument));
    });
    link.handle('stream-frame', ([id, { channel, data }]: [number, StreamFrame]) => {
      const stream = this.#streams.get(-id);
      return data.length === 0 ? stream?.end(channel) : stream?.write(channel, data);
    });
    link.handle('stream-close', ([id, error]: [number, unknown]) =>
      this.#streams.get(-id)?.close(error ? decodeError(error) : undefined),
    );
    void link.closed.then(() => {
      this.#isClosed = true;
      for (const stream of this.#streams.values()) stream.close(new Error('the connection was closed'));
    });
  }

  handle(name: string, open: StreamOpener): void {
    this.#openers.set(name, open);
  }

  /** Connects a local stream to the peer's handler. If that fails, the stream is closed with the handler's error. */
  connect(stream: BusStream, name: string, argument?: unknown): void {
    const id = ++this.#lastId;
    this.#streams.set(id, stream); // The peer's first frames may precede its reply.
    this.link.call('stream-open', [id, name, argument]).then(
      () => this.#carry(id, stream),
      (error: Error) => {
        this.#streams.delete(id);
        stream.close(error);
      },
    );
  }

  async #carry(id: number, stream: BusStream): Promise<void> {
    if (this.#isClosed) return stream.close(new Error('the connection was closed'));
    this.#streams.set(id, stream);
    const inFlight: Promise<unknown>[] = [];
    for await (const frame of stream.frames) {
      inFlight.push(this.link.call('stream-frame', [id, frame]).catch(() => {})); // A close follows any failure.
      if (inFlight.length >= FRAMES_IN_FLIGHT_MAX) await Promise.race([inFlight.shift(), stream.closed]);
    }
    const error = await stream.closed;
    this.link.notify('stream-close', [id, error && encodeError(error)]);
    this.#streams.delete(id);
  }
}
