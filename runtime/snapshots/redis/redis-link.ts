/**
 * One connection to a Redis server. It reconnects indefinitely, and never resends or queues a command. It is ready only
 * after it has read the server's run id and confirmed that the server is a primary.
 */
import type { ConnectionOptions } from 'node:tls';
import { Redis, type RedisOptions } from 'ioredis';
import { clientTlsOptions } from '../../../bus/dial/client-tls.js';
import { endpointOf } from '../../../bus/dial/proxy.js';
import { backOffMs, withJitter } from '../../../schemas/back-off.js';
import { type Clock, sleep } from '../../process/clock.js';
import type { Followed } from '../../process/followed-file.js';
import type { Logger } from '../../process/logger.js';
import type { Random } from '../../process/random.js';
import { StoreUnavailableError, StoreUnusableError, UnknownOutcomeError } from '../snapshot-store.js';
import { typeTag } from './redis-keys.js';
import type { RedisScript } from './redis-script.js';
import { FailoverProbe } from './failover-probe.js';
import { primaryConnector } from './primary-connector.js';
import { isMatched, isReplyError } from './reply-match.js';
import { ReplyTimeout } from './reply-timeout.js';
import { parseServerInfo, type ServerInfo, checkPrimary, checkInitialAof } from './server-info.js';
import { isOnRoute, type StoreRoute, waitForRoute } from './store-route.js';
import { alternatesOf, alternatesQuery, storeHostsOf, storeLocation } from './store-url.js';

export interface RedisAccess {
  /** `redis://[user[:password]@]host[:port][/db]`, or `rediss://` for TLS. See store-url.ts for several hosts. */
  readonly url: string;
  /** Credentials, as an alternative to the URL, so that a password need not appear on a command line. */
  readonly username?: string;
  readonly password?: string;
  /**
   * A PEM-encoded CA for `rediss://`, if the system's root CAs do not cover the server's certificate. A function is
   * called for each connection.
   */
  readonly ca?: string | (() => string);
}

export interface LinkOptions extends RedisAccess {
  /** Replaces the hosts and the port of `url`. */
  readonly route?: Followed<StoreRoute> | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** The connection name that the server's client list shows. */
  readonly name: string;
  /** The name of the cluster whose store this is. */
  readonly cluster: string;
  /** The scripts to load before any other command is sent. */
  readonly scripts: readonly RedisScript[];
  /**
   * If a reply takes longer than this, the connection is considered lost and pending commands have unknown outcomes.
   */
  readonly answerMaxMs?: number;
  readonly connectMaxMs?: number;
  /**
   * If true, a missing reply throws StoreUnavailableError rather than UnknownOutcomeError, because nothing was written.
   */
  readonly readOnly?: boolean;
}

export type LinkEvent =
  | { readonly kind: 'connected'; readonly runId: string }
  | { readonly kind: 'lost'; readonly reason: string }
  /** Emitted after `connected`, or by a probe on an existing connection. */
  | { readonly kind: 'run-id-changed'; readonly runId: string; readonly previous: string };

type Argument = string | number | Buffer;

const ANSWER_MAX_MS = 5_000;
const CONNECT_MAX_MS = 5_000;
const RETRY_FIRST_MS = 50;
const RETRY_MAX_MS = 200;
/**
 * The timeout of most connection attempts. It is short, because the store's address may be moving to another machine
 * and a frozen server accepts connections without replying.
 */
const SHORT_TRY_MS = 1_000;
/** The timeout of every third attempt, which gives a busy server time to reply. */
const LONGER_TRY_MS = 2_000;
/** The longest that a failover is expected to take. After that, every third attempt uses the full connect timeout. */
const FAILOVER_MAX_MS = 10_000;
/** A reachable machine accepts a TCP connection within this time. */
const STUCK_MS = 100;
const ADDRESS_POLL_MS = 100;
/** How long an abandoned connection may take to close. */
const DISCONNECT_MS = 20;

/** The errors that Redis returns before a command has any effect. */
const NO_EFFECT_ERRORS =
  /^(READONLY|LOADING|MASTERDOWN|NOREPLICAS|MISCONF|NOPERM|NOAUTH|WRONGPASS|BUSY|CLUSTERDOWN|MOVED|ASK|TRYAGAIN|OOM|NOSCRIPT)\b/;

const MISMATCH = 'a reply did not match its request';

export class RedisLink {
  readonly #redis: Redis;
  readonly #options: LinkOptions;
  readonly #listeners = new Set<(event: LinkEvent) => void>();
  readonly #url: string;
  readonly #stopFollowing: (() => void) | undefined;
  /** Set while the connection is to an address that is no longer on the route. */
  #leaving: AbortController | undefined;
  #info: ServerInfo | undefined;
  #ready = false;
  #closed = false;
  #failures = 0;
  #commands = 0;
  /** When the connection was lost. */
  #lostMs: number | undefined;
  /** When the latest connection attempt started. */
  #triedMs = 0;
  #lastError = 'not connected yet';
  readonly #failoverProbe: FailoverProbe;
  readonly #replyTimeout: ReplyTimeout;

  /**
   * Makes one connection attempt with a timeout, and throws StoreUnusableError if it fails. Reconnects automatically
   * afterwards.
   */
  static async open(options: LinkOptions): Promise<RedisLink> {
    const link = new RedisLink(options);
    try {
      await link.#connectOnce();
      return link;
    } catch (error) {
      link.close();
      throw error;
    }
  }

  private constructor(options: LinkOptions) {
    this.#options = options;
    this.#url = redactUrl(options.url);
    const { url, username, password, ca, name, clock, route } = options;
    const isTls = ca !== undefined || url.startsWith('rediss://');
    const hosts = storeHostsOf(new URL(url));
    const settings: RedisOptions = {
      ...((route || hosts.length > 1) && { Connector: primaryConnector(route ?? hosts, clock) }),
      ...(username === undefined ? {} : { username }),
      ...(password === undefined ? {} : { password }),
      ...(isTls && { tls: storeTlsOptions(url, ca) }),
      connectionName: name,
      disconnectTimeout: DISCONNECT_MS,
      // Never resend or queue a command. One that gets no reply has an unknown outcome.
      autoResendUnfulfilledCommands: false,
      enableOfflineQueue: false,
      maxRetriesPerRequest: 0,
      enableReadyCheck: false,
      disableClientInfo: true,
      protocol: 2,
      lazyConnect: true,
    };
    this.#failoverProbe = new FailoverProbe({ url, settings, clock });
    this.#redis = new Redis(url, {
      ...settings,
      connectTimeout: options.connectMaxMs ?? CONNECT_MAX_MS,
      retryStrategy: () => this.#retryInMs(),
    });
    this.#replyTimeout = new ReplyTimeout(this.#redis, clock, options.answerMaxMs ?? ANSWER_MAX_MS);
    this.#redis.on('connect', () => this.#replyTimeout.start()); // The client sends AUTH and SELECT by itself.
    this.#redis.on('error', (error: Error) => {
      // If all addresses of a name fail, Node reports an AggregateError without a message.
      this.#lastError = (error instanceof AggregateError ? error.errors[0] : error).message;
    });
    this.#redis.on('ready', () => void this.#handshake());
    this.#redis.on('close', () => this.#handleClose());
    this.#stopFollowing = route?.listen(() => void this.#followRoute());
  }

  /** The URL without credentials, for logs and error messages. */
  get where(): string {
    const route = this.#options.route?.current;
    return route ? `${new URL(this.#url).protocol}//${storeLocation(route)}` : this.#url;
  }

  get ready(): boolean {
    return this.#ready;
  }

  /** The server's INFO as last read, or undefined while disconnected. */
  get info(): ServerInfo | undefined {
    return this.#ready ? this.#info : undefined;
  }

  /** The server's run id. Throws StoreUnavailableError while disconnected. */
  get runId(): string {
    if (!this.#ready || !this.#info) throw this.#unavailableError();
    return this.#info.runId;
  }

  /** Registers a listener, and returns a function that removes it. */
  listen(listener: (event: LinkEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Sends a command. Throws StoreUnavailableError if it had no effect, UnknownOutcomeError if no reply arrived, or else
   * the server's own error.
   */
  call(command: string, ...args: Argument[]): Promise<unknown> {
    if (!this.#ready) return Promise.reject(this.#unavailableError());
    this.#beforeCommand();
    return this.#matched(this.#redis.call(command, ...args));
  }

  /**
   * Like `call`, for commands that Redis answers immediately. If the reply is late and another server has taken over
   * the address, the connection is dropped so that it reconnects to that server.
   */
  callWithFailoverCheck(command: string, ...args: Argument[]): Promise<unknown> {
    const answer = this.call(command, ...args);
    if (this.#ready)
      this.#failoverProbe.watchReply(answer, this.runId, () => this.drop('another server has taken over its address'));
    return answer;
  }

  /** Like `call`, but returns strings as Buffers. */
  callBuffer(command: string, ...args: Argument[]): Promise<unknown> {
    if (!this.#ready) return Promise.reject(this.#unavailableError());
    this.#beforeCommand();
    return this.#matched(this.#redis.callBuffer(command, ...args));
  }

  /** Call right after sending the command. See reply-match.ts. */
  async #matched(reply: Promise<unknown>): Promise<unknown> {
    const number = `after ${++this.#commands}`;
    const [answer, echo] = await Promise.allSettled([reply, this.#redis.call('PING', number)]);
    if (isMatched(answer, echo, number))
      return answer.status === 'fulfilled' ? answer.value : this.#translateError(answer.reason as Error);
    if (echo.status === 'rejected' && !isReplyError(echo.reason)) return this.#translateError(echo.reason as Error);
    this.drop(MISMATCH);
    return this.#translateError(new Error(MISMATCH));
  }

  /**
   * Runs a write script on one hash tag. `then` is called right after it is sent. Resolves with the results of both.
   */
  run(script: RedisScript, tag: string, args: readonly Argument[], then?: () => Promise<unknown> | undefined) {
    const send = () => Promise.all([this.call('EVALSHA', script.sha, 1, tag, ...args), then?.()]);
    return this.#withScriptLoaded(script, send);
  }

  /** Runs a read-only script on one hash tag. Returns strings as Buffers. */
  read(script: RedisScript, tag: string, args: readonly Argument[]): Promise<unknown> {
    return this.#withScriptLoaded(script, () => this.callBuffer('EVALSHA_RO', script.sha, 1, tag, ...args));
  }

  /** Commands that are issued together share one system call, here and in Redis. */
  #beforeCommand(): void {
    this.#replyTimeout.start();
    const { stream } = this.#redis;
    if (stream.writableCorked > 0) return;
    stream.cork();
    void Promise.resolve().then(() => stream.uncork());
  }

  async #withScriptLoaded<T>(script: RedisScript, send: () => Promise<T>): Promise<T> {
    try {
      return await send();
    } catch (error) {
      if (!(error as Error).message.startsWith('NOSCRIPT')) throw error;
      await this.call('SCRIPT', 'LOAD', script.text); // The server's script cache was flushed, so nothing ran.
      return send();
    }
  }

  /**
   * Rereads the server's INFO. Drops the connection and throws StoreUnavailableError if it is no longer a usable
   * primary.
   */
  async probe(): Promise<ServerInfo> {
    const info = parseServerInfo((await this.callWithFailoverCheck('INFO')) as string);
    const problem = checkPrimary(info);
    if (problem !== undefined) {
      this.drop(problem);
      throw this.#unavailableError();
    }
    const previous = this.#info?.runId;
    this.#info = info;
    if (previous !== undefined && previous !== info.runId) {
      this.#emit({ kind: 'run-id-changed', runId: info.runId, previous });
    }
    return info;
  }

  /**
   * Throws StoreUnavailableError if the server has become a replica, whose data may be stale. It sends WAIT, which a
   * replica rejects and a primary answers immediately.
   */
  async assertPrimary(): Promise<void> {
    await this.call('WAIT', 0, 0).catch((error: Error) => {
      if (error.message.startsWith('ERR')) {
        this.drop('the server has become a read-only replica');
        throw this.#unavailableError();
      }
      throw error;
    });
  }

  /** Drops the connection and reconnects. Pending commands have unknown outcomes. */
  drop(reason: string): void {
    this.#lastError = reason;
    this.#redis.disconnect(true);
  }

  /** Closes the connection immediately. Pending commands have unknown outcomes. */
  close(): void {
    this.#stopFollowing?.();
    this.#closed = true;
    this.#ready = false;
    this.#redis.disconnect();
  }

  /** Closes the connection after pending commands are answered. */
  async quit(): Promise<void> {
    this.#stopFollowing?.();
    this.#closed = true;
    if (this.#ready) this.#replyTimeout.start();
    const answered = this.#ready ? this.#redis.quit().catch(() => {}) : undefined;
    this.#ready = false;
    this.#lastError = 'the connection is closed';
    await answered;
    this.#redis.disconnect();
  }

  async #connectOnce(): Promise<void> {
    const { clock, connectMaxMs = CONNECT_MAX_MS } = this.#options;
    await new Promise<void>((resolve, reject) => {
      const timer = clock.after(connectMaxMs + 1_000, () =>
        fail(`the server did not respond within ${connectMaxMs + 1_000} ms`),
      );
      const stop = this.listen((event) => {
        if (event.kind === 'lost') fail(event.reason);
        else if (event.kind === 'connected') {
          timer.cancel();
          stop();
          resolve();
        }
      });
      const fail = (reason: string) => {
        timer.cancel();
        stop();
        reject(toUnusableError(this.where, reason));
      };
      this.#redis.connect().catch(() => {}); // The `lost` event reports the failure.
    });
  }

  /** The handshake on a new connection: loads the scripts and checks the server before the link becomes ready. */
  async #handshake(): Promise<void> {
    const redis = this.#redis;
    this.#replyTimeout.start();
    try {
      const [infoText] = await this.#withTimeout(
        Promise.all([
          redis.call('INFO') as Promise<string>,
          ...this.#options.scripts.map(({ text }) => redis.call('SCRIPT', 'LOAD', text)),
        ]),
      );
      const info = parseServerInfo(infoText);
      const previous = this.#info?.runId;
      const isKnown = previous === info.runId || (info.isAofPending && (await this.#isTakenOver(info)));
      const problem = checkPrimary(info) ?? (isKnown ? undefined : checkInitialAof(info));
      if (problem !== undefined) throw new Error(problem);
      this.#info = info;
      this.#failures = 0;
      this.#lastError = 'the server closed the connection'; // ioredis reports no error for that.
      this.#lostMs = undefined;
      this.#ready = true;
      void this.#followRoute(); // It may have changed during the handshake.
      this.#emit({ kind: 'connected', runId: info.runId });
      if (previous !== undefined && previous !== info.runId) {
        this.#emit({ kind: 'run-id-changed', runId: info.runId, previous });
      }
    } catch (error) {
      const { message } = error as Error;
      // If ioredis closed the connection itself, it has already reported the cause.
      this.drop(message.startsWith("Stream isn't writeable") ? this.#lastError : message);
    }
  }

  /** Leaves an address that is no longer on the route, but only once the route accepts connections. */
  async #followRoute(): Promise<void> {
    const route = this.#options.route?.current;
    this.#leaving?.abort();
    if (!route || !this.#ready || isOnRoute(this.#redis.stream, route)) return;
    const { signal } = (this.#leaving = new AbortController());
    await waitForRoute(route, this.#options.clock, signal);
    if (!signal.aborted) this.drop("the store's address has changed");
  }

  /** Applies the connect timeout to a reply, because a frozen server accepts connections but never responds. */
  #withTimeout<T>(answer: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const onTimeout = () => reject(new Error('the server did not respond in time'));
      const timer = this.#options.clock.after(this.#redis.options.connectTimeout!, onTimeout);
      answer.then(resolve, reject).finally(() => timer.cancel());
    });
  }

  /**
   * Whether hosts have written to this server since it became the primary. If so, its first append-only file was
   * complete, and the rewrite in progress is a routine one.
   */
  async #isTakenOver({ runId }: ServerInfo): Promise<boolean> {
    const meta = `${typeTag(this.#options.cluster, 'namespaces')}:meta`;
    return (await this.#redis.call('HGET', meta, 'run')) === runId;
  }

  #handleClose(): void {
    const wasReady = this.#ready;
    this.#ready = false;
    this.#leaving?.abort();
    if (this.#closed) return;
    if (wasReady) {
      this.#options.logger.warn({ server: this.where, reason: this.#lastError }, 'lost the connection to Redis');
      if (!this.#redis.options.Connector) void this.#restartStalledConnect();
    }
    this.#emit({ kind: 'lost', reason: this.#lastError });
  }

  /**
   * Restarts a stalled connection attempt as soon as the address accepts connections again. If the first SYN was lost
   * during a failover, the kernel would retransmit it only after one, two and four seconds.
   */
  async #restartStalledConnect(): Promise<void> {
    const { clock } = this.#options;
    const untilMs = clock.monotonic() + FAILOVER_MAX_MS;
    while (!this.#ready && !this.#closed && clock.monotonic() < untilMs) {
      const triedMs = this.#triedMs;
      const isReachable = await this.#failoverProbe.isReachable();
      const isStuck =
        this.#redis.stream.connecting && triedMs === this.#triedMs && clock.monotonic() > triedMs + STUCK_MS;
      if (isReachable && isStuck) this.#redis.disconnect(true);
      await sleep(clock, ADDRESS_POLL_MS);
    }
  }

  #retryInMs(): number {
    this.#redis.options.connectTimeout = this.#connectTimeoutMs();
    const inMs = withJitter(backOffMs(this.#failures++, RETRY_FIRST_MS, RETRY_MAX_MS), this.#options.random);
    this.#triedMs = this.#options.clock.monotonic() + inMs;
    return inMs;
  }

  /** Returns the timeout for the next connection attempt. */
  #connectTimeoutMs(): number {
    const { connectMaxMs = CONNECT_MAX_MS, clock } = this.#options;
    this.#lostMs ??= clock.monotonic();
    const isLong = this.#failures % 3 === 2;
    const mayHaveMoved = clock.monotonic() - this.#lostMs < FAILOVER_MAX_MS;
    return isLong && !mayHaveMoved ? connectMaxMs : Math.min(connectMaxMs, isLong ? LONGER_TRY_MS : SHORT_TRY_MS);
  }

  #emit(event: LinkEvent): void {
    for (const listener of this.#listeners) listener(event);
  }

  #unavailableError(): StoreUnavailableError {
    return new StoreUnavailableError(`Redis at ${this.where} is unavailable: ${this.#lastError}`);
  }

  #translateError(error: Error): never {
    if (!isReplyError(error)) {
      // ioredis reports this before sending. Any other error means that the connection closed after the command was
      // sent.
      if (error.message.startsWith("Stream isn't writeable")) throw this.#unavailableError();
      // The original message only names an ioredis option.
      const reason = error.message.includes('maxRetriesPerRequest') ? 'the connection was lost' : error.message;
      const message = `Redis at ${this.where} did not respond: ${reason}`;
      throw this.#options.readOnly ? new StoreUnavailableError(message) : new UnknownOutcomeError(message);
    }
    if (error.message.startsWith('READONLY')) {
      this.drop('the server has become a read-only replica');
      throw this.#unavailableError();
    }
    // The caller handles out-of-memory errors and missing scripts.
    if (/^(OOM|NOSCRIPT)\b/.test(error.message)) throw error;
    if (NO_EFFECT_ERRORS.test(error.message)) {
      throw new StoreUnavailableError(`Redis at ${this.where} rejected the command: ${error.message}`);
    }
    throw error;
  }
}

/** Both ioredis and primary-connector.ts read these options for each connection. */
export function storeTlsOptions(url: string, ca: RedisAccess['ca']): ConnectionOptions {
  const readCa = (): string | undefined => (typeof ca === 'function' ? ca() : ca);
  return {
    ...clientTlsOptions(endpointOf(new URL(url)).hostname, { ca: readCa() }),
    get ca() {
      return readCa();
    },
  };
}

/** Returns the URL without credentials. Throws StoreUnusableError if it is not a Redis URL. */
function redactUrl(url: string): string {
  let parsed: URL;
  try {
    parsed = new URL(url);
  } catch {
    throw new StoreUnusableError('the store address is not a valid URL: use redis://host:6379');
  }
  if (parsed.protocol !== 'redis:' && parsed.protocol !== 'rediss:') {
    throw new StoreUnusableError(`${parsed.protocol}//${parsed.host} is not a Redis address: use redis://host:6379`);
  }
  return `${parsed.protocol}//${parsed.host}${parsed.pathname === '/' ? '' : parsed.pathname}${alternatesQuery(alternatesOf(parsed))}`;
}

/** Converts a connection failure to a one-line error that gives the cause and the fix. */
function toUnusableError(where: string, reason: string): StoreUnusableError {
  if (/WRONGPASS|NOAUTH|invalid password|AUTH/.test(reason)) {
    return new StoreUnusableError(
      `${where} rejected the user or the password: use credentials from its ACL (${firstLine(reason)})`,
    );
  }
  if (/NOPERM/.test(reason)) {
    return new StoreUnusableError(
      `${where}: the Redis user lacks a permission that the store needs (${firstLine(reason)})`,
    );
  }
  if (/certificate/.test(reason)) {
    return new StoreUnusableError(
      `failed to verify the certificate of ${where} (${firstLine(reason)}): specify its CA with --store-ca-file`,
    );
  }
  if (/ENOTFOUND|EAI_AGAIN/.test(reason)) {
    return new StoreUnusableError(`failed to resolve the host name of ${where}: check the address`, true);
  }
  if (/ECONNREFUSED/.test(reason)) {
    return new StoreUnusableError(
      `${where} refused the connection: check that Redis is running and that the port is correct`,
      true,
    );
  }
  if (/Protocol error|RESP type|not connected yet|closed/i.test(reason)) {
    return new StoreUnusableError(
      `${where} does not respond like a Redis server: check the address and the port`,
      true,
    );
  }
  if (/ETIMEDOUT|timeout|did not respond/i.test(reason)) {
    return new StoreUnusableError(`${where} does not respond: check the address, the port and the firewall`, true);
  }
  // System errors such as ECONNRESET, EPIPE or EHOSTUNREACH indicate a network problem, not a refusal by the server.
  if (/\bE[A-Z]{3,}\b/.test(reason)) {
    return new StoreUnusableError(`failed to connect to ${where}: ${firstLine(reason)}`, true);
  }
  return new StoreUnusableError(
    `cannot use ${where} as the store: ${firstLine(reason)}`,
    /loading|still writing/.test(reason),
  );
}

const firstLine = (text: string): string => text.split('\n', 1)[0] as string;
