/** A cluster that enforces RBAC, on a reliable disk and bus. Only its control plane's process can fail. */
import type { ApiRequest, ApiResponse } from '../../gateway/api-request.js';
import { SimulatedFleet } from '../../node-agent/node/simulated-fleet.js';
import { MemoryStore } from '../../runtime/snapshots/memory-store.js';
import type { LogEntry } from '../../runtime/snapshots/snapshot-store.js';
import type { PostJson } from '../../runtime/webhooks/post-json.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { createAuthorization } from '../../server/auth/authorization.js';
import { SimBus } from '../world/sim-bus.js';
import type { SimProcess } from '../world/sim-process.js';
import type { World } from '../world/world.js';
import { History } from './history.js';
import { loggerOf, SimControlPlane } from './sim-control-plane.js';

/** These change all the time, even in an idle cluster. */
export const ROUTINE_TYPES: ReadonlySet<string> = new Set(['leases.coordination.k8s.io', 'events']);

export class SimulatedCluster {
  readonly history = new History();
  /** When an object of another type than the routine ones last changed. */
  lastChangeMs = 0;
  readonly #bus = new SimBus({ latencyMs: () => 1, eventDelayMs: () => 1 });
  readonly #store: MemoryStore;
  readonly #nodes: SimulatedFleet;
  #serving: SimControlPlane | undefined;
  #starts = 0;

  constructor(
    readonly world: World,
    private readonly postToWebhook: PostJson,
  ) {
    const { clock, turn } = world.life('disk');
    const onDurable = (type: string, entries: readonly LogEntry[]) => this.#record(type, entries);
    this.#store = new MemoryStore({ clock, turn, incarnation: 'disk', onDurable });
    const life = world.life('nodes');
    const ports = { clock: life.clock, turn: life.turn, random: world.random('nodes'), logger: loggerOf(life) };
    this.#nodes = new SimulatedFleet({ ...ports, bus: this.#bus.of(life), machine: { startDelayMs: 200 } });
  }

  /** The control plane's process, if it serves requests. */
  get server(): SimProcess | undefined {
    return this.#serving?.life;
  }

  /** Starts the control plane, for the first time or after `crash`. */
  async start(): Promise<void> {
    const life = this.world.life(`control-plane#${++this.#starts}`);
    if (this.#starts > 1) this.#store.reopen(life.name);
    // The default roles are not created: they would slow down every seed, and grant nothing to a service account.
    const authorization = await createAuthorization('RBAC');
    authorization?.setRolesCreated(true);
    const process = new SimControlPlane({
      life,
      bus: this.#bus,
      store: this.#store,
      authorization,
      offersTypes: true,
      postToWebhook: this.postToWebhook,
      diesAt: () => false,
      onUnknown() {},
      isDiskBroken: () => false,
    });
    await process.start();
    this.#serving = process;
  }

  crash(): void {
    const { server } = this;
    this.#serving = undefined;
    this.#store.crash();
    server?.kill();
  }

  async addNode(name: string, labels: Readonly<Record<string, string>>): Promise<void> {
    await this.#nodes.add(name, { node: { labels } });
  }

  /** Rejects if the control plane is down, or crashes before it responds. */
  send(request: ApiRequest): Promise<ApiResponse> {
    const serving = this.#serving;
    if (!serving) return Promise.reject(new Error('connection refused'));
    return new Promise((resolve, reject) => {
      serving.life.onDeath(() => reject(new Error('connection reset')));
      void serving.gateway!.server.handle(request).then(resolve);
    });
  }

  /** Reads the stored state, without a request. The result is shared. */
  get(type: string, key: string): KubeObject | undefined {
    return this.history.current(type).get(key)?.object;
  }

  /** Like `get`, for all objects of a type, sorted by key. */
  list(type: string): KubeObject[] {
    return [...this.history.current(type).keys()].sort().map((key) => this.get(type, key)!);
  }

  #record(type: string, entries: readonly LogEntry[]): void {
    for (const entry of entries) {
      this.history.append(type, entry, this.world.elapsedMs);
      if (entry.kind === 'marker') continue;
      this.world.trace.add(`${entry.kind} ${type} ${entry.key}`);
      if (!ROUTINE_TYPES.has(type)) this.lastChangeMs = this.world.elapsedMs;
    }
  }
}
