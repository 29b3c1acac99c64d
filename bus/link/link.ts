/**
 * Calls and notifications between two processes over one reliable byte stream. Both sides are equal, and messages
 * arrive in order. Each message is a 32-bit length followed by MessagePack.
 */
import type { Duplex } from 'node:stream';
import { AnswerLostError, MessageTooLargeError, NoResponderError } from '../bus.js';
import { decode, encode } from '../codec.js';
import { decodeError, encodeError } from '../error-record.js';

/** A notification is a call with the ID 0. */
type Message =
  | readonly [kind: 'call', id: number, argument: unknown, method: string]
  | readonly [kind: 'result' | 'error', id: number, value: unknown];

const HEADER_BYTES = 4;
/** The memory that a queued message needs besides its data. It bounds a flood of tiny ones. */
const QUEUED_OVERHEAD_BYTES = 256;

export interface LinkLimits {
  readonly messageBytesMax: number;
  /** A peer that has this much unread is considered gone. */
  readonly backlogBytesMax: number;
}

/** Far above the largest message, which is a node's complete list of pods. */
const NODE_LIMITS: LinkLimits = { messageBytesMax: 64 * 1_024 * 1_024, backlogBytesMax: 256 * 1_024 * 1_024 };

export class Link {
  /** Resolves when the connection has closed, for any reason. */
  readonly closed: Promise<void>;
  readonly #handlers = new Map<string, (argument: never) => unknown>();
  readonly #pending = new Map<number, PromiseWithResolvers<unknown>>();
  #lastId = 0;
  #received: Buffer[] = [];
  #receivedBytes = 0;
  #neededBytes = HEADER_BYTES;
  #queued = 0;

  constructor(
    private readonly connection: Duplex,
    private readonly limits = NODE_LIMITS,
  ) {
    this.closed = new Promise((resolve) => connection.once('close', () => resolve()));
    void this.closed.then(() => {
      for (const { reject } of this.#pending.values()) reject(new AnswerLostError('the connection was closed'));
      this.#pending.clear();
    });
    connection.on('error', () => {}).once('end', () => this.close());
    connection.on('data', (chunk: Buffer) => {
      try {
        this.#receive(chunk);
      } catch {
        this.close(); // The stream cannot be resynchronized.
      }
    });
  }

  /** The handler's result or error is returned to the caller. */
  handle(method: string, handler: (argument: never) => unknown): void {
    this.#handlers.set(method, handler);
  }

  /** Rejects with the handler's error, or with NoResponderError if the connection is or gets closed. */
  async call<Result>(method: string, argument?: unknown): Promise<Result> {
    if (this.connection.destroyed) throw new NoResponderError('the connection is closed');
    const [id, pending] = [++this.#lastId, Promise.withResolvers<unknown>()];
    this.#send(['call', id, argument, method]);
    this.#pending.set(id, pending);
    return pending.promise as Promise<Result>;
  }

  /** Does nothing after the connection has closed. Throws MessageTooLargeError. */
  notify(method: string, argument?: unknown): void {
    this.#send(['call', 0, argument, method]);
  }

  close(): void {
    this.connection.destroy();
  }

  #send(message: Message): void {
    if (this.connection.destroyed) return;
    const body = encode(message);
    const { messageBytesMax, backlogBytesMax } = this.limits;
    if (body.length > messageBytesMax) throw new MessageTooLargeError(`the message has ${body.length} bytes`);
    const header = Buffer.alloc(HEADER_BYTES);
    header.writeUInt32BE(body.length);
    this.#queued++;
    this.connection.write(Buffer.concat([header, body]), () => this.#queued--);
    if (this.connection.writableLength + this.#queued * QUEUED_OVERHEAD_BYTES > backlogBytesMax) this.close();
  }

  #receive(chunk: Buffer): void {
    this.#received.push(chunk);
    this.#receivedBytes += chunk.length;
    if (this.#receivedBytes < this.#neededBytes) return;
    let rest = Buffer.concat(this.#received);
    for (;;) {
      const bodyBytes = rest.length < HEADER_BYTES ? 0 : rest.readUInt32BE();
      if (bodyBytes > this.limits.messageBytesMax) throw new MessageTooLargeError(`the message has ${bodyBytes} bytes`);
      this.#neededBytes = HEADER_BYTES + bodyBytes;
      if (rest.length < this.#neededBytes) break;
      this.#dispatch(decode(rest.subarray(HEADER_BYTES, this.#neededBytes)) as Message);
      rest = rest.subarray(this.#neededBytes);
    }
    // An empty view would make an idle connection retain its last chunk.
    [this.#received, this.#receivedBytes] = [rest.length > 0 ? [rest] : [], rest.length];
  }

  #dispatch(message: Message): void {
    const [kind, id, value] = message;
    // It rejects if even the error is too large to send.
    if (message[0] === 'call') return void this.#answer(id, message[3], value ?? undefined).catch(() => this.close());
    const pending = this.#pending.get(id);
    if (kind === 'error') pending?.reject(decodeError(value));
    else pending?.resolve(value);
    this.#pending.delete(id);
  }

  async #answer(id: number, method: string, argument: unknown): Promise<void> {
    try {
      const handler = this.#handlers.get(method);
      if (!handler) throw new NoResponderError(`no handler for ${method}`);
      const result = await handler(argument as never);
      if (id !== 0) this.#send(['result', id, result]);
    } catch (error) {
      if (id !== 0) this.#send(['error', id, encodeError(error)]);
    }
  }
}
