/** Streaming GETs, such as watches and logs, over the tab's one WebSocket. */
import { BackOff } from '../../schemas/back-off.js';
import { type ListenerMessage, STREAM_WINDOW_BYTES } from '../../schemas/dashboard/protocol.js';
import { ApiError } from './api-error.js';
import { connection, receivers, send, type StreamReceiver } from './connection.js';
import { recoverSession, sessionToken } from './session.js';

export interface SubscribeOptions<T> {
  /** A function is called for each attempt, so that it can resume from a resourceVersion or a time. */
  readonly path: string | (() => string);
  readonly accept?: string;
  /** The server has accepted the request. Called again after each reconnect, when the stream starts over. */
  readonly onOpen?: () => void;
  /** Receives the complete lines of each chunk. */
  readonly onData: (items: T[]) => void;
  /**
   * The request was refused, or its permission was revoked. Codes 401, 408, 410, 429 and 5xx are retried with backoff; all
   * errors are retried after a reconnect. A lost connection is not an error: see `useConnection`.
   */
  readonly onError?: (error: ApiError, willRetry: boolean) => void;
  /** If set, the subscription finishes when the server ends the stream. Otherwise it is opened again, like a watch. */
  readonly onEnd?: () => void;
}

/** A longer line is split. The largest object is less than half of this. */
const LINE_CHARACTERS_MAX = 8 * 1024 * 1024;
/** A stream that has been open for this long resets its backoff. */
const STABLE_MS = 5_000;

let lastId = 0;

class Subscription implements StreamReceiver {
  readonly #backOff = new BackOff(250, 10_000);
  readonly #unfollow = connection.subscribe(() => this.#open());
  #id = 0;
  #timer: number | undefined;
  #decoder = new TextDecoder();
  #partialLine = '';
  #unacknowledgedBytes = 0;
  #openedMs = 0;
  #isClosed = false;

  constructor(private readonly options: SubscribeOptions<string>) {
    this.#open();
  }

  close(): void {
    this.#isClosed = true;
    this.#unfollow();
    clearTimeout(this.#timer);
    if (receivers.delete(this.#id)) send({ type: 'close', id: this.#id });
  }

  onData(bytes: Uint8Array): void {
    this.#unacknowledgedBytes += bytes.length;
    if (this.#unacknowledgedBytes >= STREAM_WINDOW_BYTES / 4) {
      send({ type: 'ack', id: this.#id, bytes: this.#unacknowledgedBytes });
      this.#unacknowledgedBytes = 0;
    }
    const lines = this.#decoder.decode(bytes, { stream: true }).split('\n');
    lines[0] = this.#partialLine + lines[0]!;
    this.#partialLine = lines.at(-1)!.length > LINE_CHARACTERS_MAX ? '' : lines.pop()!;
    if (lines.length > 0) this.options.onData(lines);
  }

  onMessage(message: ListenerMessage): void {
    const { onOpen, onData, onError, onEnd } = this.options;
    if (message.type === 'opened') return onOpen?.();
    receivers.delete(this.#id);
    if (message.type === 'error') {
      const { code } = message.status;
      if (code === 401) void recoverSession(sessionToken());
      const willRetry = code >= 500 || [401, 408, 410, 429].includes(code);
      if (willRetry) this.#retry();
      return onError?.(new ApiError(message.status, message.auditId), willRetry);
    }
    if (!onEnd) return this.#retry();
    if (this.#partialLine !== '') onData([this.#partialLine]);
    if (this.#isClosed) return;
    this.close();
    onEnd();
  }

  #retry(): void {
    if (Date.now() - this.#openedMs > STABLE_MS) this.#backOff.reset();
    this.#timer = window.setTimeout(() => this.#open(), this.#backOff.next());
  }

  #open(): void {
    clearTimeout(this.#timer);
    if (connection.get().phase !== 'connected' || receivers.has(this.#id)) return;
    const { path, accept } = this.options;
    this.#id = ++lastId;
    this.#decoder = new TextDecoder();
    this.#partialLine = '';
    this.#unacknowledgedBytes = 0;
    this.#openedMs = Date.now();
    receivers.set(this.#id, this);
    send({ type: 'open', id: this.#id, path: typeof path === 'string' ? path : path(), accept });
  }
}

/** Streams lines of text. Returns the function that unsubscribes. */
function subscribeLines(options: SubscribeOptions<string>): () => void {
  const subscription = new Subscription(options);
  return () => subscription.close();
}

/** Streams JSON lines. Returns the function that unsubscribes. */
export function subscribe<T>({
  parse = JSON.parse,
  ...options
}: SubscribeOptions<T> & { readonly parse?: (line: string) => unknown }): () => void {
  const onData = (lines: string[]): void => {
    const items = lines.filter((line) => line.trim() !== '').map((line) => parse(line) as T);
    if (items.length > 0) options.onData(items);
  };
  return subscribeLines({ ...options, onData });
}
