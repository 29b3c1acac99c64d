/** A WebSocket from the dashboard's page: its login, its messages and its limits. */
import type { RawData, WebSocket } from 'ws';
import { CLOSE_UNAUTHORIZED, type ListenerMessage, type PageMessage } from '../../../schemas/dashboard/protocol.js';
import { InternalError, StatusError, TooManyRequestsError } from '../../../schemas/errors.js';
import type { User } from '../../../gateway/access/user.js';
import { KeepAlive } from '../../../gateway/streams/keep-alive.js';
import { hasCode, Visitor, type VisitorDependencies } from './visitor.js';

/** What a socket does after its login. */
export interface SocketService {
  onMessage(message: PageMessage): void;
  onBinary?(bytes: Buffer): void;
  close(): void;
}

export type StartService = (socket: PageSocket, visitor: Visitor, path: string) => SocketService;

const LOGIN_DEADLINE_MS = 10_000;
/** One for each tab and each terminal. */
const SOCKETS_PER_SESSION_MAX = 64;
/** Flow control keeps a page that reads its socket far below this. */
const BUFFERED_BYTES_MAX = 32 * 1024 * 1024;
const CLOSE_POLICY_VIOLATION = 1008;
const CLOSE_TRY_AGAIN_LATER = 1013;

const isCount = (value: unknown): boolean => Number.isInteger(value) && Number(value) >= 0 && Number(value) < 2 ** 32;
const isOptionalText = (value: unknown): boolean => value === undefined || typeof value === 'string';

function parseMessage(text: string): PageMessage | undefined {
  try {
    const message = JSON.parse(text);
    const { type, id, token, path, accept, bytes } = message;
    const isValid =
      type === 'ping' ||
      (type === 'login' && typeof token === 'string' && isOptionalText(path)) ||
      (type === 'open' && isCount(id) && typeof path === 'string' && isOptionalText(accept)) ||
      (type === 'close' && isCount(id)) ||
      (type === 'ack' && isCount(id) && isCount(bytes));
    return isValid ? message : undefined;
  } catch {
    return undefined;
  }
}

export class PageSocket {
  #isLoggingIn = false;
  #nextToken: string | undefined;
  #login: { readonly visitor: Visitor; readonly user: User } | undefined;
  #service: SocketService | undefined;
  readonly #cleanups: (() => void)[] = [];

  /** `counts` has the number of open sockets of each session. */
  constructor(
    readonly webSocket: WebSocket,
    private readonly deps: VisitorDependencies & { readonly counts: Map<string, number> },
    private readonly address: string,
    private readonly start: StartService,
  ) {
    const keepAlive = new KeepAlive(deps.clock, {
      ping: () => webSocket.ping(),
      isReading: () => !webSocket.isPaused,
      onTimeout: () => webSocket.terminate(),
    });
    const deadline = deps.clock.after(LOGIN_DEADLINE_MS, () => this.#login ?? webSocket.terminate());
    this.#cleanups.push(
      () => keepAlive.stop(),
      () => deadline.cancel(),
    );
    webSocket.on('pong', () => keepAlive.markReceived());
    webSocket.on('ping', () => this.#enforceBufferLimit());
    webSocket.on('message', (data, isBinary) => {
      keepAlive.markReceived();
      if (this.isOpen) this.#receive(data, isBinary).catch((error: unknown) => this.fail(error));
    });
    webSocket.on('error', () => webSocket.terminate());
    webSocket.on('close', () => this.#cleanUp());
  }

  get isOpen(): boolean {
    return this.webSocket.readyState === this.webSocket.OPEN;
  }

  /** `onFlushed` is called when the message has left this process, or the socket has closed. */
  send(message: ListenerMessage | Uint8Array, onFlushed?: () => void): void {
    this.webSocket.send(message instanceof Uint8Array ? message : JSON.stringify(message), onFlushed);
    this.#enforceBufferLimit();
  }

  sendError(id: number, error: unknown, auditId?: string): void {
    const failure = error instanceof StatusError ? error : new InternalError('unexpected error');
    this.send({ type: 'error', id, status: { ...failure.toStatus(), code: failure.code }, auditId });
  }

  /** Reports the error and closes the socket. */
  fail(error: unknown): void {
    this.sendError(0, error);
    this.close(hasCode(error, 401) ? CLOSE_UNAUTHORIZED : CLOSE_TRY_AGAIN_LATER);
  }

  /** Stops the socket's streams at once, without waiting for the page to confirm. */
  close(code = 1000): void {
    this.webSocket.resume();
    this.webSocket.close(code);
    this.#cleanUp();
  }

  #enforceBufferLimit(): void {
    if (this.webSocket.bufferedAmount > BUFFERED_BYTES_MAX) this.webSocket.terminate();
  }

  #cleanUp(): void {
    for (const cleanup of this.#cleanups.splice(0)) cleanup();
    this.#service?.close();
    this.#service = undefined;
  }

  async #receive(data: RawData, isBinary: boolean): Promise<void> {
    if (isBinary && this.#service?.onBinary) return this.#service.onBinary(data as Buffer);
    const message = isBinary ? undefined : parseMessage((data as Buffer).toString());
    if (message?.type === 'ping') return this.send({ type: 'pong' });
    if (message?.type === 'login') return this.#logIn(message.token, message.path ?? '');
    if (message && this.#service) this.#service.onMessage(message);
    else this.close(CLOSE_POLICY_VIOLATION);
  }

  /** A later login replaces the token. Of those that arrive during a check, the last one counts. */
  async #logIn(token: string, path: string): Promise<void> {
    this.#nextToken = this.#isLoggingIn ? token : undefined;
    if (this.#isLoggingIn) return;
    this.#isLoggingIn = true;
    if (this.#login) await this.#login.visitor.replaceToken(token, this.#login.user);
    else {
      const visitor = new Visitor(this.deps, token, this.address);
      this.#count(visitor.session.id);
      const user = await visitor.backend.identify();
      if (!this.isOpen) return;
      this.#login = { visitor, user };
      this.#cleanups.push(visitor.guard(undefined, (error) => this.fail(error)));
      this.#service = this.start(this, visitor, path);
    }
    this.#isLoggingIn = false;
    if (this.#nextToken !== undefined) await this.#logIn(this.#nextToken, path);
  }

  #count(session: string): void {
    const { counts } = this.deps;
    const count = counts.get(session) ?? 0;
    if (count >= SOCKETS_PER_SESSION_MAX)
      throw new TooManyRequestsError(`a session may have ${SOCKETS_PER_SESSION_MAX} tabs and terminals: close some`);
    counts.set(session, count + 1);
    this.#cleanups.push(() => {
      const left = counts.get(session)! - 1;
      if (left === 0) counts.delete(session);
      else counts.set(session, left);
    });
  }
}
