/** Controls the local Redis over a single connection, so that commands run in order even when they run late. */
import { Redis } from 'ioredis';
import type { DataPosition, TermMarker } from './view.js';
import type { Clock } from '../../runtime/process/clock.js';
import { positionCommand } from './data-position.js';
import { NOWHERE } from './nowhere.js';
import { MARK_KEY, parseRedisState } from './redis-state.js';
import { isDetached, ServerGoneError, type StoreServer, type StoreServerState } from './store-server.js';

export interface RedisStoreServerOptions {
  readonly cluster: string;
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
const RESPONSE_TIMEOUT_MS = 300;
const RETRY_MS = 20;

export class RedisStoreServer implements StoreServer {
  readonly #redis: Redis;
  #lastError = '';
  #pendingState: Promise<StoreServerState> | undefined;

  constructor(private readonly options: RedisStoreServerOptions) {
    const { host, port, username, password, ca } = options;
    this.#redis = new Redis({
      host,
      port,
      ...(username === undefined ? {} : { username }),
      ...(password === undefined ? {} : { password }),
      ...(ca === undefined ? {} : { tls: { ca } }),
      connectTimeout: RESPONSE_TIMEOUT_MS,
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

  async observe(): Promise<StoreServerState> {
    if (this.#redis.status !== 'ready') {
      if (this.#lastError === 'ECONNREFUSED') throw new ServerGoneError('Redis refused the connection');
      throw new Error(`Redis is not connected: ${this.#lastError}`);
    }
    this.#pendingState ??= this.#readState().finally(() => {
      this.#pendingState = undefined;
    });
    return this.#withTimeout(this.#pendingState);
  }

  async #readState(): Promise<StoreServerState> {
    const [info, mark] = await Promise.all([
      this.#redis.call('INFO', 'replication', 'persistence') as Promise<string>,
      this.#redis.call('GET', MARK_KEY) as Promise<string | null>,
    ]);
    const state = parseRedisState(info, mark, this.options.machines());
    if (!isDetached(state)) return state;
    const position = (await this.#redis.call(...positionCommand(this.options.cluster))) as string;
    return { ...state, position: JSON.parse(position) as DataPosition };
  }

  detach(): Promise<void> {
    return this.#runCommand('REPLICAOF', NOWHERE.host, NOWHERE.port);
  }

  follow(primary: string): Promise<void> {
    const endpoint = this.options.machines().get(primary);
    if (!endpoint) return Promise.reject(new Error(`${primary} is not a control-plane node of this fleet`));
    return this.#runCommand('REPLICAOF', endpoint.host, endpoint.port);
  }

  promote(): Promise<void> {
    return this.#runCommand('REPLICAOF', 'NO', 'ONE');
  }

  mark(mark: TermMarker): Promise<void> {
    return this.#runCommand('SET', MARK_KEY, JSON.stringify(mark));
  }

  guard(isOn: boolean): Promise<void> {
    return this.#runCommand('CONFIG', 'SET', 'min-replicas-to-write', isOn ? 1 : 0);
  }

  close(): void {
    this.#redis.disconnect();
  }

  async #runCommand(command: string, ...args: (string | number)[]): Promise<void> {
    await this.#withTimeout(this.#redis.call(command, ...args));
  }

  /** A timeout keeps the connection open: a late command still runs, and must do so before any later one. */
  #withTimeout<T>(answer: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const onTimeout = () => reject(new Error(`Redis did not respond within ${RESPONSE_TIMEOUT_MS} ms`));
      const timer = this.options.clock.after(RESPONSE_TIMEOUT_MS, onTimeout);
      answer.then(resolve, reject).finally(() => timer.cancel());
    });
  }
}
