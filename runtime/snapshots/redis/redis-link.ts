/**
 * One connection to a Redis server. It comes back by itself for ever, never sends anything twice, keeps nothing for later, and is ready only while its server is a
 * master whose run id was read after connecting.
 */
import { Redis, type RedisOptions } from 'ioredis';
import { type Clock, sleep } from '../../process/clock.js';
import type { Logger } from '../../process/logger.js';
import type { Random } from '../../process/random.js';
import { StoreAwayError, StoreUnusableError, UnknownOutcomeError } from '../snapshot-store.js';
import { typeTag } from './redis-keys.js';
import type { RedisScript } from './redis-script.js';
import { SecondLook } from './second-look.js';
import { factsOf, type ServerFacts, whyNoMaster, whyNotYet } from './server-facts.js';

export interface RedisAccess {
  /** `redis://[user[:password]@]host[:port][/db]`, or `rediss://` for TLS. */
  readonly url: string;
  /** Where they are not in the URL: no password belongs on a command line. */
  readonly username?: string;
  readonly password?: string;
  /** PEM; with `rediss://`, where the server's certificate is of an authority that the system doesn't know. */
  readonly ca?: string;
}

export interface LinkOptions extends RedisAccess {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** As the server's client list shows it. */
  readonly name: string;
  /** The id of the cluster whose store this must be. */
  readonly cluster: string;
  /** Loaded before anything else is sent. */
  readonly scripts: readonly RedisScript[];
  /** A server that owes an answer for longer is taken for lost: what was sent is unknown. */
  readonly answerMaxMs?: number;
  readonly connectMaxMs?: number;
  /** Nothing is written here, so an answer that did not come leaves nothing unknown: StoreAwayError. */
  readonly readOnly?: boolean;
}

export type LinkEvent =
  | { readonly kind: 'connected'; readonly runId: string }
  | { readonly kind: 'lost'; readonly reason: string }
  /** Comes after `connected`, or from a probe on a connection that survived. */
  | { readonly kind: 'run-id-changed'; readonly runId: string; readonly previous: string };

type Argument = string | number | Buffer;

const ANSWER_MAX_MS = 5_000;
const CONNECT_MAX_MS = 5_000;
const RETRY_FIRST_MS = 50;
const RETRY_MAX_MS = 200;
/** The store's address may be on its way to another machine, and a frozen one takes connections without a word: so tries are short. */
const SHORT_TRY_MS = 1_000;
/** Every third one is for a server that is there, and busy. */
const LONGER_TRY_MS = 2_000;
/** A server that was away for longer than any machine takes to follow another one has tries as long as they may be. */
const MOVED_WITHIN_MS = 10_000;
/** A machine that is there has taken a connection by then. */
const STUCK_MS = 100;
const FOLLOW_EVERY_MS = 100;
/** A connection that is given up is not waited for. */
const HANG_UP_MS = 20;

/** Refusals of the server that come before anything is done. */
const NOTHING_DONE =
  /^(READONLY|LOADING|MASTERDOWN|NOREPLICAS|MISCONF|NOPERM|NOAUTH|WRONGPASS|BUSY|CLUSTERDOWN|MOVED|ASK|TRYAGAIN|OOM|NOSCRIPT)\b/;

export class RedisLink {
  readonly #redis: Redis;
  readonly #options: LinkOptions;
  readonly #listeners = new Set<(event: LinkEvent) => void>();
  /** URL without its password, for log lines and messages. */
  readonly where: string;
  #facts: ServerFacts | undefined;
  #ready = false;
  #closed = false;
  #failures = 0;
  /** Since when there is no connection. */
  #lostMs: number | undefined;
  /** When the last try began. */
  #triedMs = 0;
  #lastError = 'it is not connected yet';
  readonly #secondLook: SecondLook;

  /** One attempt, bounded in time. Throws StoreUnusableError; later losses are repaired silently. */
  static async open(options: LinkOptions): Promise<RedisLink> {
    const where = nameOf(options.url);
    const link = new RedisLink(options, where);
    try {
      await link.#first();
      return link;
    } catch (error) {
      link.close();
      throw error;
    }
  }

  private constructor(options: LinkOptions, where: string) {
    this.#options = options;
    this.where = where;
    const { url, username, password, ca, name, clock } = options;
    const settings: RedisOptions = {
      ...(username === undefined ? {} : { username }),
      ...(password === undefined ? {} : { password }),
      ...(ca === undefined ? {} : { tls: { ca } }),
      connectionName: name,
      disconnectTimeout: HANG_UP_MS,
      // Never sent twice, never kept for later: what was not answered is unknown.
      autoResendUnfulfilledCommands: false,
      enableOfflineQueue: false,
      maxRetriesPerRequest: 0,
      enableReadyCheck: false,
      disableClientInfo: true,
      protocol: 2,
      lazyConnect: true,
    };
    this.#secondLook = new SecondLook({ url, settings, clock });
    this.#redis = new Redis(url, {
      ...settings,
      connectTimeout: options.connectMaxMs ?? CONNECT_MAX_MS,
      socketTimeout: options.answerMaxMs ?? ANSWER_MAX_MS,
      retryStrategy: () => this.#retryInMs(),
    });
    this.#redis.on('error', (error: Error) => {
      this.#lastError = error.message;
    });
    this.#redis.on('ready', () => void this.#greet());
    this.#redis.on('close', () => this.#lost());
  }

  get ready(): boolean {
    return this.#ready;
  }

  /** As last read; undefined while not connected. */
  get facts(): ServerFacts | undefined {
    return this.#ready ? this.#facts : undefined;
  }

  /** Throws StoreAwayError while not connected. */
  get runId(): string {
    if (!this.#ready || !this.#facts) throw this.#away();
    return this.#facts.runId;
  }

  /** Returns what ends it. */
  listen(listener: (event: LinkEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Throws StoreAwayError (nothing was done), UnknownOutcomeError (no answer came), or the server's own error. */
  call(command: string, ...args: Argument[]): Promise<unknown> {
    if (!this.#ready) return Promise.reject(this.#away());
    return this.#redis.call(command, ...args).catch((error: Error) => this.#refused(error));
  }

  /** For what a server answers at once, and which may be late only if it is busy, or another one has its address by now: then this connection ends, and the next leads there. */
  promptly(command: string, ...args: Argument[]): Promise<unknown> {
    const answer = this.call(command, ...args);
    if (this.#ready)
      this.#secondLook.whileLate(answer, this.runId, () => this.drop('another server has its address now'));
    return answer;
  }

  /** The same as `call`, with strings as bytes. */
  callBuffer(command: string, ...args: Argument[]): Promise<unknown> {
    if (!this.#ready) return Promise.reject(this.#away());
    return this.#redis.callBuffer(command, ...args).catch((error: Error) => this.#refused(error));
  }

  /** Runs a script that writes, on one tag. `then` is called when it has just been sent; what it promises comes second. */
  run(script: RedisScript, tag: string, args: readonly Argument[], then?: () => Promise<unknown> | undefined) {
    const send = () => Promise.all([this.call('EVALSHA', script.sha, 1, tag, ...args), then?.()]);
    return this.#loaded(script, send);
  }

  /** Runs a script that only reads, on one tag; strings come as bytes. */
  read(script: RedisScript, tag: string, args: readonly Argument[]): Promise<unknown> {
    return this.#loaded(script, () => this.callBuffer('EVALSHA_RO', script.sha, 1, tag, ...args));
  }

  async #loaded<T>(script: RedisScript, send: () => Promise<T>): Promise<T> {
    try {
      return await send();
    } catch (error) {
      if (!(error as Error).message.startsWith('NOSCRIPT')) throw error;
      await this.call('SCRIPT', 'LOAD', script.text); // Somebody has emptied the server's cache of scripts; nothing was run.
      return send();
    }
  }

  /** Reads again what the server says of itself. */
  async probe(): Promise<ServerFacts> {
    const facts = factsOf((await this.promptly('INFO')) as string);
    const why = whyNoMaster(facts);
    if (why !== undefined) {
      this.drop(why);
      throw this.#away();
    }
    const previous = this.#facts?.runId;
    this.#facts = facts;
    if (previous !== undefined && previous !== facts.runId) {
      this.#tell({ kind: 'run-id-changed', runId: facts.runId, previous });
    }
    return facts;
  }

  /** Throws StoreAwayError if the server has become a replica, whose data may be old: WAIT is what a replica refuses, and a master answers at once. */
  async assertMaster(): Promise<void> {
    await this.call('WAIT', 0, 0).catch((error: Error) => {
      if (error.message.startsWith('ERR')) {
        this.drop('it has become a read-only replica');
        throw this.#away();
      }
      throw error;
    });
  }

  /** Ends the connection, whose unanswered commands are unknown then, and makes another. */
  drop(why: string): void {
    this.#lastError = why;
    this.#redis.disconnect(true);
  }

  /** At once: what was not answered is unknown. */
  close(): void {
    this.#closed = true;
    this.#ready = false;
    this.#redis.disconnect();
  }

  /** After everything that was sent has been answered. */
  async end(): Promise<void> {
    this.#closed = true;
    const answered = this.#ready ? this.#redis.quit().catch(() => {}) : undefined;
    this.#ready = false;
    this.#lastError = 'it is closed';
    await answered;
    this.#redis.disconnect();
  }

  async #first(): Promise<void> {
    const { clock, connectMaxMs = CONNECT_MAX_MS } = this.#options;
    await new Promise<void>((resolve, reject) => {
      const timer = clock.after(connectMaxMs + 1_000, () =>
        fail(`it did not answer within ${connectMaxMs + 1_000} ms`),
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
        reject(whyUnusable(this.where, reason));
      };
      this.#redis.connect().catch(() => {}); // The event `lost` reports it.
    });
  }

  /** Before anything else is sent on a new connection. */
  async #greet(): Promise<void> {
    const redis = this.#redis;
    try {
      const [info] = await this.#inTime(
        Promise.all([
          redis.call('INFO') as Promise<string>,
          ...this.#options.scripts.map(({ text }) => redis.call('SCRIPT', 'LOAD', text)),
        ]),
      );
      const facts = factsOf(info);
      const previous = this.#facts?.runId;
      const isKnown = previous === facts.runId || (facts.fileIsDue && (await this.#isTakenOver(facts)));
      const why = whyNoMaster(facts) ?? (isKnown ? undefined : whyNotYet(facts));
      if (why !== undefined) throw new Error(why);
      this.#facts = facts;
      this.#failures = 0;
      this.#lostMs = undefined;
      this.#ready = true;
      this.#tell({ kind: 'connected', runId: facts.runId });
      if (previous !== undefined && previous !== facts.runId) {
        this.#tell({ kind: 'run-id-changed', runId: facts.runId, previous });
      }
    } catch (error) {
      const { message } = error as Error;
      // If ioredis ended the connection itself, it has reported the cause before.
      this.drop(message.startsWith("Stream isn't writeable") ? this.#lastError : message);
    }
  }

  /** A frozen server takes connections, and never says a word. */
  #inTime<T>(answer: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const late = () => reject(new Error('it did not answer in time'));
      const timer = this.#options.clock.after(this.#redis.options.connectTimeout!, late);
      answer.then(resolve, reject).finally(() => timer.cancel());
    });
  }

  /** Have the cluster's hosts written to this server since it is a master? Then its first file was whole, and it writes a later one beside that. */
  async #isTakenOver({ runId }: ServerFacts): Promise<boolean> {
    const meta = `${typeTag(this.#options.cluster, 'namespaces')}:meta`;
    return (await this.#redis.call('HGET', meta, 'run')) === runId;
  }

  #lost(): void {
    const was = this.#ready;
    this.#ready = false;
    if (this.#closed) return;
    if (was) {
      this.#options.logger.warn({ server: this.where, reason: this.#lastError }, 'the connection to Redis is lost');
      void this.#follow();
    }
    this.#tell({ kind: 'lost', reason: this.#lastError });
  }

  /** Where the address is taken while a try still waits for that, its first packet went to nobody: the kernel repeats it only after one second, then two, then four. */
  async #follow(): Promise<void> {
    const { clock } = this.#options;
    const untilMs = clock.monotonic() + MOVED_WITHIN_MS;
    while (!this.#ready && !this.#closed && clock.monotonic() < untilMs) {
      const triedMs = this.#triedMs;
      const isTaken = await this.#secondLook.isTaken();
      const isStuck =
        this.#redis.stream.connecting && triedMs === this.#triedMs && clock.monotonic() > triedMs + STUCK_MS;
      if (isTaken && isStuck) this.#redis.disconnect(true);
      await sleep(clock, FOLLOW_EVERY_MS);
    }
  }

  #retryInMs(): number {
    this.#redis.options.connectTimeout = this.#tryMs();
    const most = Math.min(RETRY_MAX_MS, RETRY_FIRST_MS * 2 ** Math.min(this.#failures++, 10));
    const inMs = most * (0.5 + this.#options.random.next() / 2);
    this.#triedMs = this.#options.clock.monotonic() + inMs;
    return inMs;
  }

  /** Of the next one. */
  #tryMs(): number {
    const { connectMaxMs = CONNECT_MAX_MS, clock } = this.#options;
    this.#lostMs ??= clock.monotonic();
    const isLong = this.#failures % 3 === 2;
    const mayHaveMoved = clock.monotonic() - this.#lostMs < MOVED_WITHIN_MS;
    return isLong && !mayHaveMoved ? connectMaxMs : Math.min(connectMaxMs, isLong ? LONGER_TRY_MS : SHORT_TRY_MS);
  }

  #tell(event: LinkEvent): void {
    for (const listener of this.#listeners) listener(event);
  }

  #away(): StoreAwayError {
    return new StoreAwayError(`Redis at ${this.where} is away: ${this.#lastError}`);
  }

  #refused(error: Error): never {
    if (error.name !== 'ReplyError') {
      // Said by ioredis before it writes; everything else comes from a connection that ended with our command on it.
      if (error.message.startsWith("Stream isn't writeable")) throw this.#away();
      const why = error.message.includes('maxRetriesPerRequest') ? 'the connection has ended' : error.message; // Its own words name an option of ioredis.
      const message = `Redis at ${this.where} did not answer: ${why}`;
      throw this.#options.readOnly ? new StoreAwayError(message) : new UnknownOutcomeError(message);
    }
    if (error.message.startsWith('READONLY')) {
      this.drop('it has become a read-only replica');
      throw this.#away();
    }
    // Above maxmemory, and scripts that are not there, are for the caller to handle.
    if (/^(OOM|NOSCRIPT)\b/.test(error.message)) throw error;
    if (NOTHING_DONE.test(error.message)) {
      throw new StoreAwayError(`Redis at ${this.where} refuses: ${error.message}`);
    }
    throw error;
  }
}

/** Throws StoreUnusableError for what is no address of a Redis server. */
function nameOf(url: string): string {
  let parsed: URL;
  try {
    parsed = new URL(url);
  } catch {
    throw new StoreUnusableError("the store's address is no URL: write it as redis://host:6379");
  }
  if (parsed.protocol !== 'redis:' && parsed.protocol !== 'rediss:') {
    throw new StoreUnusableError(
      `${parsed.protocol}//${parsed.host} is no Redis address: write it as redis://host:6379`,
    );
  }
  return `${parsed.protocol}//${parsed.host}${parsed.pathname === '/' ? '' : parsed.pathname}`;
}

/** One line with cause and remedy. */
function whyUnusable(where: string, reason: string): StoreUnusableError {
  if (/WRONGPASS|NOAUTH|invalid password|AUTH/.test(reason)) {
    return new StoreUnusableError(
      `${where} refuses the password or the user: give those of its ACL (${firstLine(reason)})`,
    );
  }
  if (/NOPERM/.test(reason)) {
    return new StoreUnusableError(`${where}: the user lacks a right that the store needs (${firstLine(reason)})`);
  }
  if (/certificate/.test(reason)) {
    return new StoreUnusableError(
      `${where} shows a certificate that is not believed (${firstLine(reason)}): name its CA by --store-ca-file`,
    );
  }
  if (/ENOTFOUND|EAI_AGAIN/.test(reason)) {
    return new StoreUnusableError(`${where} can't be found: no such host name; check the address`, true);
  }
  if (/ECONNREFUSED/.test(reason)) {
    return new StoreUnusableError(`${where} refuses connections: is Redis running there, and is the port right?`, true);
  }
  if (/Protocol error|RESP type|not connected yet|closed/i.test(reason)) {
    return new StoreUnusableError(`${where} doesn't answer as Redis does: check the address and the port`, true);
  }
  if (/ETIMEDOUT|timeout|did not answer/i.test(reason)) {
    return new StoreUnusableError(`${where} doesn't answer: check the address, the port and the firewall`, true);
  }
  // ECONNRESET, EPIPE, EHOSTUNREACH …: the system's word for a way that is broken, not the server's.
  if (/\bE[A-Z]{3,}\b/.test(reason)) {
    return new StoreUnusableError(`${where} can't be reached at the moment: ${firstLine(reason)}`, true);
  }
  return new StoreUnusableError(
    `${where} can't be the store: ${firstLine(reason)}`,
    /loading|still writing/.test(reason),
  );
}

const firstLine = (text: string): string => text.split('\n', 1)[0] as string;
