/**
 * The control plane of a single-process cluster, which owns every shard for its whole lifetime. It does no I/O itself,
 * so the embedded cluster, the simulation and the tests all run it, with different ports.
 */
import 'reflect-metadata';
import { inject, injectable } from 'tsyringe';
import { EventExpiry } from '../../actors/controllers/cleanup/event-expiry.js';
import type { ActorDefinition } from '../../runtime/actor/actor.js';
import { BusDirectory } from '../../runtime/actor/bus-directory.js';
import { ActorResourceClient } from '../../runtime/writes/actor-resource-client.js';
import { BatchingEventRecorder } from '../../runtime/writes/batching-event-recorder.js';
import type { Draft } from '../../runtime/writes/resource-client.js';
import { ActorHost } from '../../runtime/host/actor-host.js';
import { ControllerHost } from '../../runtime/host/controller-host.js';
import { Transitions } from '../../runtime/host/transitions.js';
import type { ControllerShard } from '../../runtime/reconcile/controller-shard.js';
import { Markers } from '../../runtime/host/markers.js';
import { ResourceHost } from '../../runtime/host/resource-host.js';
import { CrdWatcher } from '../../runtime/kinds/crd-watcher.js';
import { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import type { Controller } from '../../runtime/reconcile/controller.js';
import type { ControllerRunner } from '../../runtime/reconcile/controller-runner.js';
import { OwnedShards } from '../../runtime/shards/owned-shards.js';
import { TypeCaches } from '../../runtime/views/type-caches.js';
import { ComponentClients } from '../wiring/component-clients.js';
import { ControllerRunners } from '../wiring/controller-runners.js';
import { ensureObjects } from './ensure-objects.js';
import { systemOriginator } from '../wiring/system-originator.js';
import type { WiringPorts } from '../wiring/wiring-ports.js';
import { PORTS } from '../wiring/wiring-ports.js';

@injectable()
export class ControlPlane {
  readonly #running: ControllerRunner[] = [];
  /** Pending reloads of custom types whose CRD has just changed. */
  readonly #serving = new Map<string, Promise<unknown>>();
  #controllers: ControllerHost | undefined;
  #isStopped = false;

  constructor(
    @inject(PORTS) private readonly ports: WiringPorts,
    @inject(KindCatalog) readonly kinds: KindCatalog,
    @inject(TypeCaches) readonly caches: TypeCaches,
    @inject(BusDirectory) readonly directory: BusDirectory,
    @inject(ComponentClients) readonly clients: ComponentClients,
    @inject(ActorResourceClient) private readonly unaudited: ActorResourceClient,
    @inject(CrdWatcher) private readonly definitions: CrdWatcher,
    @inject(OwnedShards) private readonly shards: OwnedShards,
    @inject(ResourceHost) private readonly resources: ResourceHost,
    @inject(ActorHost) private readonly actors: ActorHost,
    @inject(Markers) private readonly markers: Markers,
    @inject(ControllerRunners) private readonly runners: ControllerRunners,
    @inject(BatchingEventRecorder) private readonly events: BatchingEventRecorder,
    @inject(EventExpiry) private readonly expiry: EventExpiry,
    @inject(Transitions) private readonly transitions: Transitions,
  ) {}

  /** For tests and benchmarks: unlike those of `clients`, this one is not audited. */
  clientFor(component: string): ActorResourceClient {
    return this.unaudited.as(systemOriginator(component));
  }

  /** Claims every shard, loads every cache and serves the resource actors. Reads and writes work once this resolves. */
  async start(actorTypes: readonly string[]): Promise<void> {
    const { kinds } = this;
    const types = kinds.stored.map(({ type }) => type);
    await this.shards.claimAll([...types, ...actorTypes]);
    await Promise.all(types.map((type) => this.#serve(type)));
    await this.definitions.start();
    await Promise.all(kinds.stored.map(({ type }) => this.#serve(type)));
    kinds.onChange((type) => this.#reloadType(type));
    this.markers.start(this.caches.all());
  }

  /** Reloads are serialized per type, because two concurrent claims would invalidate each other. */
  #reloadType(type: string): void {
    const { logger } = this.ports;
    const before = this.#serving.get(type) ?? Promise.resolve();
    const work = before
      .then(() => this.#serve(type))
      .catch((error: Error) => logger.warn({ type, error: error.message }, 'failed to serve resource type'))
      .finally(() => this.#serving.get(type) === work && this.#serving.delete(type));
    this.#serving.set(type, work);
  }

  /** Loads and serves a type if necessary, or stops serving it if its CRD is gone. */
  async #serve(type: string): Promise<void> {
    const { kinds, caches, resources } = this;
    if (!kinds.byType(type)) return resources.dropAll(type);
    const cache = await caches.of(type);
    if (caches.loaded(type) === cache && resources.states(type, 0) !== cache) resources.serve(cache);
  }

  /** Creates those of the bootstrap objects that are missing. */
  ensure(objects: readonly Draft[]): Promise<void> {
    return ensureObjects(this.caches, this.clients.clientFor('bootstrap'), objects);
  }

  /** Starts interleaving actors, then controllers. */
  async run(definitions: readonly ActorDefinition[], controllers: readonly Controller[]): Promise<void> {
    for (const definition of definitions) await this.actors.serve(definition);
    await this.control(controllers);
  }

  /** Starts controllers one by one, until all run or the control plane is stopped. */
  async control(controllers: readonly Controller[]): Promise<void> {
    for (const controller of controllers) {
      if (this.#isStopped) return;
      const runner = this.runners.create(controller);
      this.#running.push(runner);
      await runner.start();
    }
    if (!this.#isStopped) this.expiry.start();
  }

  /** Like `control`, but the controllers can be restarted through the result, and one that fails to start is retried. */
  async hostControllers(shards: readonly ControllerShard[]): Promise<ControllerHost> {
    const run = (controllers: readonly Controller[]) => this.runners.createGroup(controllers, undefined);
    this.#controllers = new ControllerHost({ ...this.ports, shards, run, transitions: this.transitions });
    if (!this.#isStopped) await this.#controllers.startAll();
    if (!this.#isStopped) this.expiry.start();
    return this.#controllers;
  }

  /**
   * Stops in reverse order: first the sources of new work, then the actors. Closing the store completes writes in
   * flight.
   */
  stop(): void {
    this.#isStopped = true;
    this.expiry.stop();
    this.#controllers?.stop();
    for (const runner of this.#running) runner.stop();
    for (const component of [this.actors, this.markers, this.events, this.resources]) component.stop();
  }
}
