/** A gateway for read-only requests: the real gateway's core, on caches that follow the store. */
import type { ApiRequest, ResponseSink } from '../../../gateway/api-request.js';
import { versionInfo } from '../../../gateway/discovery/version.js';
import { GatewayCore } from '../../../gateway/gateway-server.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import { ChangeFeeds } from '../../../runtime/views/change-feeds.js';
import type { ResourceCache } from '../../../runtime/views/resource-cache.js';
import { TypeCaches } from '../../../runtime/views/type-caches.js';
import { kindByType } from '../../../schemas/kind-registry.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { loggerOf } from '../../../simulator/cluster/sim-control-plane.js';
import type { FaultyBus } from '../world/faulty-bus.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { World } from '../../../simulator/world/world.js';
import { TYPES } from './sim-host.js';
import type { StoreServer } from './store-server.js';
import type { ShardLayout } from '../../../runtime/shards/shard-layout.js';

const ADMIN = { name: 'kubernetes-admin', groups: ['system:masters', 'system:authenticated'] };

/** Half of the gateways cache so few changes that their watches resume from the store's log. */
const [SMALL_WINDOW, WINDOW] = [2, 10_000];

export interface GatewayAnswer {
  readonly code: number;
  readonly body: KubeObject;
}

export class HostGateway {
  readonly caches: TypeCaches;
  readonly layout: ShardLayout | undefined;
  readonly #core: GatewayCore;
  /** The number of open watches of each cache. */
  readonly #watches = new Map<ResourceCache | undefined, number>();
  /** By type: the store generation of the last released cache or successful get. */
  readonly #seenGenerations = new Map<string, number>();

  constructor(
    readonly life: SimProcess,
    private readonly world: World,
    bus: FaultyBus,
    private readonly server: StoreServer,
  ) {
    const { clock, turn } = life;
    const store = server.readerOf(life);
    this.layout = server.layout?.followedBy(life, server.storeOf(life));
    const random = world.random(`${life.name} feeds`);
    const logger = loggerOf(life);
    const feeds = new ChangeFeeds({ store, clock, turn, bus: bus.of(life), random, logger });
    const windowChangesMax = world.random(`${life.name} window`).next() < 0.5 ? SMALL_WINDOW : WINDOW;
    this.caches = new TypeCaches(kindByType, store, clock, {
      soleWriter: false,
      feeds,
      windowChangesMax,
      unreadChangesMin: 1,
    });
    this.caches.onRelease((cache) => {
      world.trace.add(`${life.name} releases ${cache.type} at ${cache.resourceVersion}`);
      this.#seenGenerations.set(cache.type, cache.storeGeneration);
      if (this.#watches.get(cache)) world.broken('a watched cache is not released', `${life.name}: ${cache.type}`);
    });
    this.#core = new GatewayCore({
      catalog: new KindCatalog(TYPES.map((type) => kindByType(type)!)),
      clock,
      random,
      turn,
      logger,
      caches: this.caches,
      client: noWrites,
      version: versionInfo('0.0.0', 'linux/amd64', '24.0.0'),
    });
  }

  /** How many responses came from a replaced store server, whose data may be stale. */
  get answersFromPast(): number {
    return this.server.answersFromPast(this.life);
  }

  /** Whether the gateway has seen the type's current store generation. */
  knowsTheNewest(type: string): boolean {
    return this.server.isCurrent(this.caches.loaded(type)?.storeGeneration ?? this.#seenGenerations.get(type));
  }

  /** Gets one object. A response from the current server shows the gateway its generation, even without a cache. */
  async getObject(type: string, target: string): Promise<GatewayAnswer> {
    const { server, answersFromPast } = this;
    const { generation } = server;
    const wasCurrent = server.isCurrent(generation);
    const answer = await this.get(target);
    const isFromCurrent = wasCurrent && server.isCurrent(generation) && answersFromPast === this.answersFromPast;
    if (isFromCurrent && (answer.code === 200 || answer.code === 404)) this.#seenGenerations.set(type, generation);
    return answer;
  }

  async get(target: string): Promise<GatewayAnswer> {
    const { status, body } = (await this.#core.server.handle(requestOf(target))) as Response;
    const answer = { code: status, body: parsed(body) };
    if (status === 500) this.world.broken('no request breaks', `${this.life.name} ${target}: ${JSON.stringify(body)}`);
    return answer;
  }

  /** Resolves with the response if the request did not open a stream. */
  async watch(target: string, sink: ResponseSink): Promise<GatewayAnswer | undefined> {
    const response = await this.#core.server.handle(requestOf(target));
    if (!response.run) return { code: response.status, body: parsed((response as Response).body) };
    const cache = this.caches.loaded(TYPES.find((type) => target.includes(type))!);
    const count = (change: number) => this.#watches.set(cache, (this.#watches.get(cache) ?? 0) + change);
    count(1);
    sink.onClose(() => count(-1));
    response.run(sink);
    return undefined;
  }
}

interface Response {
  readonly status: number;
  readonly body?: Uint8Array | readonly Uint8Array[];
}

/** Users write directly to the resource actors. This simulation does not cover the gateway's write path. */
const noWrites = {
  as: () => noWrites,
} as unknown as ResourceClient;

const requestOf = (target: string): ApiRequest => ({
  method: 'GET',
  target,
  headers: { accept: 'application/json' },
  body: undefined,
  identity: ADMIN,
});

function parsed(body: Response['body'] = []): KubeObject {
  const bytes = body instanceof Uint8Array ? Buffer.from(body) : Buffer.concat(body);
  return JSON.parse(bytes.toString()) as KubeObject;
}
