/**
 * The control plane of a single-process cluster, which owns every shard for its whole lifetime. It does no I/O itself,
 * so the embedded cluster, the simulation and the tests all run it, with different ports.
 */
import { EventExpiry } from '../../actors/controllers/cleanup/event-expiry.js';
import type { ActorDefinition } from '../../runtime/actor/actor.js';
import { BusDirectory } from '../../runtime/actor/bus-directory.js';
import { AskingClient } from '../../runtime/writes/asking-client.js';
import { BatchingEventRecorder } from '../../runtime/writes/batching-event-recorder.js';
import type { Draft } from '../../runtime/writes/resource-client.js';
import { ActorHost } from '../../runtime/host/actor-host.js';
import { Markers } from '../../runtime/host/markers.js';
import { ResourceHost } from '../../runtime/host/resource-host.js';
import { DefinitionFollower } from '../../runtime/kinds/definition-follower.js';
import { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import type { Controller } from '../../runtime/reconcile/controller.js';
import type { ControllerRunner } from '../../runtime/reconcile/controller-runner.js';
import { OwnedShards } from '../../runtime/shards/owned-shards.js';
import { TypeCaches } from '../../runtime/views/type-caches.js';
import { ensureObjects } from './ensure-objects.js';
import { systemOriginator } from '../wiring/system-originator.js';
import { Wiring } from '../wiring/wiring.js';
import type { WiringPorts } from '../wiring/wiring-ports.js';

export class ControlPlane {
  readonly wiring: Wiring;
  readonly #runners: ControllerRunner[] = [];
  /** Pending reloads of custom types whose CRD has just changed. */
  readonly #serving = new Map<string, Promise<unknown>>();
  #isStopped = false;

  constructor(ports: WiringPorts) {
    this.wiring = new Wiring(ports);
  }

  get kinds(): KindCatalog {
    return this.wiring.get(KindCatalog);
  }

  get caches(): TypeCaches {
    return this.wiring.get(TypeCaches);
  }

  get directory(): BusDirectory {
    return this.wiring.get(BusDirectory);
  }

  /** For tests and benchmarks: unlike the wiring's clients, this one is not audited. */
  clientFor(component: string): AskingClient {
    return this.wiring.get(AskingClient).as(systemOriginator(component));
  }

  /** Claims every shard, loads every cache and serves the resource actors. Reads and writes work once this resolves. */
  async start(actorTypes: readonly string[]): Promise<void> {
    const { kinds, wiring } = this;
    const types = kinds.stored.map(({ type }) => type);
    await wiring.get(OwnedShards).claimAll([...types, ...actorTypes]);
    await Promise.all(types.map((type) => this.#serve(type)));
    await wiring.get(DefinitionFollower).start();
    await Promise.all(kinds.stored.map(({ type }) => this.#serve(type)));
    kinds.onChange((type) => this.#serveAgain(type));
    wiring.get(Markers).start(this.caches.all());
  }

  /** Reloads are serialized per type, because two concurrent claims would invalidate each other. */
  #serveAgain(type: string): void {
    const { logger } = this.wiring.ports;
    const before = this.#serving.get(type) ?? Promise.resolve();
    const work = before
      .then(() => this.#serve(type))
      .catch((error: Error) => logger.warn({ type, error: error.message }, 'failed to serve resource type'))
      .finally(() => this.#serving.get(type) === work && this.#serving.delete(type));
    this.#serving.set(type, work);
  }

  /** Loads and serves a type if necessary, or stops serving it if its CRD is gone. */
  async #serve(type: string): Promise<void> {
    const { kinds, caches } = this;
    const resources = this.wiring.get(ResourceHost);
    if (!kinds.byType(type)) return resources.dropAll(type);
    const cache = await caches.of(type);
    if (caches.loaded(type) === cache && resources.states(type, 0) !== cache) resources.serve(cache);
  }

  /** Creates those of the bootstrap objects that are missing. */
  ensure(objects: readonly Draft[]): Promise<void> {
    return ensureObjects(this.caches, this.wiring.clientFor('bootstrap'), objects);
  }

  /** Starts interleaving actors, then controllers. */
  async run(definitions: readonly ActorDefinition[], controllers: readonly Controller[]): Promise<void> {
    for (const definition of definitions) await this.wiring.get(ActorHost).serve(definition);
    await this.control(controllers);
  }

  /** Starts controllers one by one, until all run or the control plane is stopped. */
  async control(controllers: readonly Controller[]): Promise<void> {
    for (const controller of controllers) {
      if (this.#isStopped) return;
      const runner = this.wiring.runnerOf(controller);
      this.#runners.push(runner);
      await runner.start();
    }
    if (!this.#isStopped) this.wiring.get(EventExpiry).start();
  }

  /**
   * Stops in reverse order: first the sources of new work, then the actors. Closing the store completes writes in
   * flight.
   */
  stop(): void {
    this.#isStopped = true;
    this.wiring.get(EventExpiry).stop();
    for (const runner of this.#runners) runner.stop();
    for (const part of [ActorHost, Markers, BatchingEventRecorder, ResourceHost])
      this.wiring.get<{ stop(): void }>(part).stop();
  }
}
