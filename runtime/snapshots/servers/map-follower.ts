/** Follows the map of store servers, keeps a connection to each, and ends moves that were abandoned. */
import type { Clock, Timer } from '../../process/clock.js';
import type { Logger } from '../../process/logger.js';
import { RateLimitedWarnings } from '../../process/rate-limited-warnings.js';
import { type StoreType, StoreUnavailableError } from '../snapshot-store.js';
import { ABANDONED_AFTER_MS, settleMove } from './settle-move.js';
import { type AddedServer, EMPTY_MAP, HOME, readMap, type StoreMap } from './store-map.js';
import type { StoreServer } from './store-server.js';

export interface MapFollowerDependencies {
  readonly home: StoreServer;
  /** Makes one attempt. A server that was opened reconnects by itself. */
  readonly connect: (server: AddedServer) => Promise<StoreServer>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly readOnly?: boolean | undefined;
}

interface Connection {
  readonly address: string;
  server?: StoreServer;
  opening?: Promise<void> | undefined;
  problem: string;
}

const REFRESH_EVERY_MS = 1_000;
const addressOf = ({ url, id, ca }: AddedServer): string => JSON.stringify([url, id, ca]);

export class MapFollower {
  #map: StoreMap = EMPTY_MAP;
  #assigned = new Map<StoreType, string>();
  #changedMs = 0;
  readonly #connections = new Map<string, Connection>();
  readonly #warnings: RateLimitedWarnings;
  #reads = 0;
  #adoptedRead = 0;
  #isSettling = false;
  #isStopped = false;
  #timer: Timer | undefined;

  constructor(private readonly dependencies: MapFollowerDependencies) {
    this.#warnings = new RateLimitedWarnings(dependencies.clock, dependencies.logger);
  }

  /** Resolves after the first attempt to connect to each server. Throws if the map cannot be read. */
  async start(): Promise<void> {
    await this.refresh();
    await Promise.all([...this.#connections.values()].map(({ opening }) => Promise.resolve(opening)));
    this.#scheduleTick();
  }

  get names(): readonly string[] {
    return [HOME, ...this.#connections.keys()];
  }

  /** The servers that hold types, and to which this process has no connection. */
  get unreachable(): readonly string[] {
    return [...new Set(this.#assigned.values())].filter((name) => !this.#connections.get(name)?.server?.isConnected);
  }

  /** The servers that hold types, and that this process has opened. */
  get inUse(): readonly StoreServer[] {
    const added = [...new Set(this.#assigned.values())].flatMap((name) => this.#connections.get(name)?.server ?? []);
    return [this.dependencies.home, ...added];
  }

  nameOf(type: StoreType): string {
    return this.#assigned.get(type) ?? HOME;
  }

  /** Throws StoreUnavailableError. */
  server(name: string): StoreServer {
    if (name === HOME) return this.dependencies.home;
    const connection = this.#connections.get(name);
    if (connection?.server) return connection.server;
    throw new StoreUnavailableError(`store server ${name} is unavailable: ${connection?.problem ?? 'it was removed'}`);
  }

  /** Reads the map. The latest read wins, not the highest version, because a restored backup has an older map. */
  async refresh(): Promise<void> {
    const read = ++this.#reads;
    const map = await readMap(this.dependencies.home);
    if (read < this.#adoptedRead || this.#isStopped) return;
    this.#adoptedRead = read;
    if (map.version !== this.#map.version) this.#changedMs = this.dependencies.clock.monotonic();
    this.#map = map;
    this.#assigned = new Map(map.types);
    for (const [name, { address }] of this.#connections)
      if (!map.servers.some((server) => server.name === name && addressOf(server) === address))
        void this.#disconnect(name);
    for (const server of map.servers) this.#connect(server);
  }

  #connect(added: AddedServer): void {
    const { name } = added;
    const connection = this.#connections.get(name) ?? { address: addressOf(added), problem: 'not connected yet' };
    this.#connections.set(name, connection);
    if (connection.server) return;
    connection.opening ??= this.dependencies
      .connect(added)
      .then(async (server) => {
        if (this.#connections.get(name) === connection) connection.server = server;
        else await server.store.close();
      })
      .catch(({ message }: Error) => {
        connection.problem = message;
        this.#warnings.warn({ server: name, reason: message }, 'failed to connect to a store server');
      })
      .finally(() => (connection.opening = undefined));
  }

  async #disconnect(name: string): Promise<void> {
    const server = this.#connections.get(name)?.server;
    this.#connections.delete(name);
    await server?.store.close().catch(() => {});
  }

  #scheduleTick(): void {
    if (this.#isStopped) return;
    this.#timer = this.dependencies.clock.after(REFRESH_EVERY_MS, () => {
      this.refresh()
        .then(() => void this.#settleAbandonedMove())
        .catch(() => {}) // The connection to the home server reports its own failures.
        .finally(() => this.#scheduleTick());
    });
  }

  async #settleAbandonedMove(): Promise<void> {
    const { clock, logger, readOnly } = this.dependencies;
    const { move } = this.#map;
    if (!move || readOnly || this.#isSettling) return;
    if (move.phase === 'copying' && clock.monotonic() - this.#changedMs < ABANDONED_AFTER_MS) return;
    this.#isSettling = true;
    try {
      await settleMove((name) => this.server(name), move.number);
      logger.info({ type: move.type }, 'ended a move between store servers');
    } catch (error) {
      const facts = { type: move.type, reason: (error as Error).message };
      this.#warnings.warn(facts, 'failed to end a move between store servers; retrying');
    } finally {
      this.#isSettling = false;
    }
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#timer?.cancel();
    await Promise.all([...this.#connections.keys()].map((name) => this.#disconnect(name)));
  }
}
