/** Controls the local Redis over a single connection, so that commands run in order even when they run late. */
import { Redis } from 'ioredis';
import type { Mark } from './view.js';
import type { Clock } from '../../runtime/process/clock.js';
import { NOWHERE } from './nowhere.js';
import { MARK_KEY, sightOf } from './redis-sight.js';
import { ServerGoneError, type StoreServer, type StoreServerSight } from './store-server.js';

export interface RedisStoreServerOptions {
  readonly host: string;
  readonly port: number;
  readonly username?: string | undefined;
  readonly password?: string | undefined;
  /** The CA certificate in PEM. If set, the connection uses TLS. */
  readonly ca?: string | undefined;
  /** The current Redis endpoint of each control-plane node, by name. */
  readonly machines: () => ReadonlyMap<string, { readonly host: string; readonly port: number }>;
  readonly clock: Clock;
}

const CONNECTION = 'troupe-keeper';
const ANSWER_MAX_MS = 300;
const RETRY_MS = 20;

export class RedisStoreServer implements StoreServer {
  readonly #redis: Redis;
  #lastError = '';
  #looking: Promise<StoreServerSight> | undefined;

  constructor(private readonly options: RedisStoreServerOptions) {
    const { host, port, username, password, ca } = options;
    this.#redis = new Redis({
      host,
      port,
      ...(username === undefined ? {} : { username }),
      ...(password === undefined ? {} : { password }),
      ...(ca === undefined ? {} : { tls: { ca } }),
      connectTimeout: ANSWER_MAX_MS,
      retryStrategy: () => RETRY_MS,
      autoResendUnfulfilledCommands: false,
      enableOfflineQueue: false,
      maxRetriesPerRequest: 0,
      enableReadyCheck: false,
      disableClientInfo: true,
      protocol: 2,
    });
    this.#redis.on('error', (error: Error & { code?: string }) => {
      this.#lastError = error.code ?? error.message;
    });
    this.#redis.on('ready', () => {
      this.#lastError = '';
      void this.#takeOver().catch(() => this.#redis.disconnect(true));
    });
  }

  /** Kills earlier connections of the failover manager, so that their pending commands never run. */
  async #takeOver(): Promise<void> {
    const redis = this.#redis;
    const [id, list] = (await Promise.all([
      redis.call('CLIENT', 'ID'),
      redis.call('CLIENT', 'LIST', 'TYPE', 'normal'),
    ])) as [number, string];
    await redis.call('CLIENT', 'SETNAME', CONNECTION);
    for (const [, other, name] of list.matchAll(/^id=(\d+) .*? name=(\S*) /gm))
      if (name === CONNECTION && Number(other) !== id) await redis.call('CLIENT', 'KILL', 'ID', other!);
  }

  async look(): Promise<StoreServerSight> {
    if (this.#redis.status !== 'ready') {
      if (this.#lastError === 'ECONNREFUSED') throw new ServerGoneError('Redis refused the connection');
      throw new Error(`Redis is not connected: ${this.#lastError}`);
    }
    this.#looking ??= this.#look().finally(() => {
      this.#looking = undefined;
    });
    return this.#inTime(this.#looking);
  }

  async #look(): Promise<StoreServerSight> {
    const [info, mark] = await Promise.all([
      this.#redis.call('INFO', 'replication', 'persistence') as Promise<string>,
      this.#redis.call('GET', MARK_KEY) as Promise<string | null>,
    ]);
    return sightOf(info, mark, this.options.machines());
  }

  detach(): Promise<void> {
    return this.#do('REPLICAOF', NOWHERE.host, NOWHERE.port);
  }

  follow(master: string): Promise<void> {
    const place = this.options.machines().get(master);
    if (!place) return Promise.reject(new Error(`${master} is not a control-plane node of this fleet`));
    return this.#do('REPLICAOF', place.host, place.port);
  }

  promote(): Promise<void> {
    return this.#do('REPLICAOF', 'NO', 'ONE');
  }

  mark(mark: Mark): Promise<void> {
    return this.#do('SET', MARK_KEY, JSON.stringify(mark));
  }

  guard(isOn: boolean): Promise<void> {
    return this.#do('CONFIG', 'SET', 'min-replicas-to-write', isOn ? 1 : 0);
  }

  close(): void {
    this.#redis.disconnect();
  }

  async #do(command: string, ...args: (string | number)[]): Promise<void> {
    await this.#inTime(this.#redis.call(command, ...args));
  }

  /** A timeout keeps the connection open: a late command still runs, and must do so before any later one. */
  #inTime<T>(answer: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const late = () => reject(new Error(`Redis did not respond within ${ANSWER_MAX_MS} ms`));
      const timer = this.options.clock.after(ANSWER_MAX_MS, late);
      answer.then(resolve, reject).finally(() => timer.cancel());
    });
  }
}
