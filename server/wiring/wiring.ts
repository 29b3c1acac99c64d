/**
 * The composition root: the components of a Troupe process, and the dependencies of each. Components are created on
 * first use, so a gateway gets only those for reading and writing, while hosts and the embedded control plane also get
 * those for hosting. No other file uses the container.
 */
import 'reflect-metadata'; // tsyringe does not load without it.
import { container, instanceCachingFactory } from 'tsyringe';
import { EventExpiry } from '../../actors/controllers/cleanup/event-expiry.js';
import { Heartbeats } from '../../actors/node-links/heartbeats.js';
import { ResourceActor } from '../../actors/resources/resource-actor.js';
import { KeptFrontProxy } from '../../gateway/access/front-proxy.js';
import type { ActorContext } from '../../runtime/actor/actor.js';
import { BusDirectory } from '../../runtime/actor/bus-directory.js';
import { RemoteApis } from '../../runtime/aggregation/remote-apis.js';
import { RemoteServers } from '../../runtime/aggregation/remote-servers.js';
import { Admission } from '../../runtime/writes/admission.js';
import { AskingClient } from '../../runtime/writes/asking-client.js';
import { BatchingEventRecorder } from '../../runtime/writes/batching-event-recorder.js';
import { CreationGuards } from '../../runtime/writes/creation-guards.js';
import { defaultPlugIns } from '../../admission/default-plug-ins.js';
import { refusalsPublisher } from '../../runtime/writes/published-refusals.js';
import { RefusalBook } from '../../runtime/writes/refusal-book.js';
import { ProcessRights } from '../../admission/permissions/process-rights.js';
import type { RevisionsSeen } from '../../runtime/writes/object-asks.js';
import type { Originator, ResourceClient } from '../../runtime/writes/resource-client.js';
import { ActorHost } from '../../runtime/host/actor-host.js';
import { GroupCommit } from '../../runtime/host/group-commit.js';
import { Markers } from '../../runtime/host/markers.js';
import { newestTypes } from '../../runtime/host/newest-types.js';
import { setOwnersGuards } from '../../runtime/host/owner-guards.js';
import { ResourceHost } from '../../runtime/host/resource-host.js';
import { DefinitionFollower } from '../../runtime/kinds/definition-follower.js';
import { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import type { Controller } from '../../runtime/reconcile/controller.js';
import { ControllerRunner } from '../../runtime/reconcile/controller-runner.js';
import { OwnedShards } from '../../runtime/shards/owned-shards.js';
import { UsageReader } from '../../runtime/usage/usage-reader.js';
import { LentViews } from '../../runtime/views/lent-views.js';
import { LiveViews } from '../../runtime/views/live-views.js';
import { TypeCaches } from '../../runtime/views/type-caches.js';
import type { Views } from '../../runtime/views/view.js';
import { postJsonOver } from '../../runtime/webhooks/post-json.js';
import { hiddenKinds, kinds } from '../../schemas/kind-registry.js';
import { createRbacAuthorizer } from './rbac-authorizer-loader.js';
import type { Sharing, WiringPorts } from './wiring-ports.js';
import { actorOriginator, systemOriginator } from './system-originator.js';

/** A component's class is its injection token. */
type Part<T> = new (...parameters: any[]) => T;

export class Wiring {
  readonly #parts = container.createChildContainer();
  readonly #clients = new Map<string, ResourceClient>();
  /** Cached because every controller run needs it, and a container lookup would be measurable there. */
  #plainClient: AskingClient | undefined;

  /** Without `sharing`, this process is the only one in its cluster. */
  constructor(
    readonly ports: WiringPorts,
    private readonly sharing?: Sharing,
  ) {
    this.#provideReading();
    this.#provideAggregation();
    this.#provideWriting();
    this.#provideHosting();
  }

  /** Returns the process's single instance of a component, creating it on first use. */
  get<T>(part: Part<T>): T {
    return this.#parts.resolve(part);
  }

  /** For tests: replaces a component that has not been created yet. */
  replace<T>(part: Part<T>, instance: T): void {
    this.#parts.registerInstance(part, instance);
  }

  /** Returns a client that writes as a control-plane component, and records the revisions of its writes in `seen`. */
  clientFor(component: string, seen?: RevisionsSeen): ResourceClient {
    if (seen) return this.#clientOf(systemOriginator(component), seen);
    let client = this.#clients.get(component);
    if (!client) this.#clients.set(component, (client = this.#clientOf(systemOriginator(component))));
    return client;
  }

  #clientOf(originator: Originator, seen?: RevisionsSeen): ResourceClient {
    const plain = (this.#plainClient ??= this.get(AskingClient));
    const audited = this.ports.auditedClient?.(originator, (one) => plain.as(one, seen), this.get(KindCatalog));
    return audited ?? plain.as(originator, seen);
  }

  /** Creates a runner without starting it. */
  runnerOf(controller: Controller, views: Views = this.get(LiveViews)): ControllerRunner {
    const caches = this.get(TypeCaches);
    const events = this.get(BatchingEventRecorder).by(this.clientFor(controller.name));
    const clientFor = (name: string, seen?: RevisionsSeen) => this.clientFor(name, seen);
    return new ControllerRunner(controller, { ...this.ports, clientFor, caches, views, events });
  }

  /** Kinds, caches and views. */
  #provideReading(): void {
    const { store, clock, logger } = this.ports;
    this.#provide(KindCatalog, () => new KindCatalog(kinds, hiddenKinds));
    this.#provide(TypeCaches, () => {
      const catalog = this.get(KindCatalog);
      const keptInStep = this.sharing?.caches ?? {
        soleWriter: true,
        beforeLoad: (type) => this.get(OwnedShards).claimAll([type]),
      };
      const caches = new TypeCaches((type) => catalog.byType(type), store, clock, keptInStep);
      catalog.onChange((type) => caches.redefined(type));
      return caches;
    });
    this.#provide(LiveViews, () => new LiveViews(this.get(TypeCaches), clock));
    this.#provide(DefinitionFollower, () => {
      return new DefinitionFollower({ caches: this.get(TypeCaches), catalog: this.get(KindCatalog), clock, logger });
    });
  }

  /** Access to aggregated API servers. */
  #provideAggregation(): void {
    const { bus, store, clock, random } = this.ports;
    this.#provide(KeptFrontProxy, () => new KeptFrontProxy(store, clock, random));
    this.#provide(RemoteApis, () => new RemoteApis(this.get(TypeCaches)));
    this.#provide(RemoteServers, () => {
      return new RemoteServers({ bus, caches: this.get(TypeCaches), random, frontProxy: this.get(KeptFrontProxy) });
    });
  }

  /** The write path, shared by all originators. */
  #provideWriting(): void {
    const { bus, clock, random, turn, plugIns = [], plugInChoice: choice } = this.ports;
    this.#provide(BusDirectory, () => new BusDirectory(bus, clock, this.sharing?.asking));
    this.#provide(UsageReader, () => new UsageReader(this.get(BusDirectory)));
    this.#provide(ResourceActor, () => new ResourceActor(clock, random));
    this.#provide(Admission, () => {
      const parts = { caches: this.get(TypeCaches), kinds: this.get(KindCatalog), directory: this.get(BusDirectory) };
      const [post, refusals, rights] = [postJsonOver(bus), this.get(RefusalBook), this.get(ProcessRights)];
      return new Admission([
        ...defaultPlugIns({ ...parts, clock, random, turn, post, refusals, rights, choice }),
        ...plugIns,
      ]);
    });
    this.#provide(ProcessRights, () => new ProcessRights(() => createRbacAuthorizer(this.get(LiveViews))));
    this.#provide(RefusalBook, () => {
      const process = this.sharing ? this.ports.incarnation.replace(/~.*/, '-host') : '';
      return new RefusalBook(
        clock,
        refusalsPublisher(() => this.clientFor('gateway'), process, this.ports.logger),
      );
    });
    this.#provide(CreationGuards, () => {
      const provide = choice?.provideNamespace;
      const provided = provide && ((name: string) => provide(this.clientFor('gateway'), name));
      return new CreationGuards(this.get(TypeCaches), provided);
    });
    this.#provide(AskingClient, () => {
      const catalog = this.get(KindCatalog);
      const parts = {
        directory: this.get(BusDirectory),
        caches: this.get(TypeCaches),
        admission: this.get(Admission),
        guards: this.get(CreationGuards),
        rules: this.get(ResourceActor),
        clock,
        random,
        kindByType: (type: string) => catalog.byType(type),
        repeats: this.sharing !== undefined,
      };
      return new AskingClient(parts, systemOriginator('control-plane'));
    });
  }

  /** The components that serve this process's shards. */
  #provideHosting(): void {
    const { bus, store, clock, turn, logger, incarnation } = this.ports;
    const mayAct = this.sharing?.asking.mayAct;
    this.#provide(OwnedShards, () => new OwnedShards(store, incarnation));
    this.#provide(GroupCommit, () => new GroupCommit(store, turn, this.sharing?.onCommits));
    this.#provide(ResourceHost, () => {
      const [behaviour, commits, shards] = [this.get(ResourceActor), this.get(GroupCommit), this.get(OwnedShards)];
      return new ResourceHost({ bus, store, commits, shards, behaviour, logger, clock, mayAct });
    });
    this.#provide(ActorHost, () => {
      const parts = { bus, shards: this.get(OwnedShards), clock, logger, mayAct };
      return new ActorHost(parts, (type, name, token) => this.#contextOf(type, name, token));
    });
    this.#provide(Heartbeats, () => this.sharing?.heartbeats ?? new Heartbeats(clock));
    this.#provide(BatchingEventRecorder, () => {
      const shards = this.get(OwnedShards);
      const isNear = (slot: number) => shards.token('events', slot) !== undefined;
      return new BatchingEventRecorder(clock, isNear);
    });
    this.#provide(Markers, () => {
      const [caches, kinds, shards] = [this.get(TypeCaches), this.get(KindCatalog), this.get(OwnedShards)];
      const types = () => (this.sharing ? newestTypes(store, kinds, shards) : caches.all());
      return new Markers(clock, this.get(GroupCommit), shards, types);
    });
    this.#provide(EventExpiry, () => {
      return new EventExpiry(this.clientFor('event-expiry'), clock, () => this.get(ResourceHost).owned('events'));
    });
  }

  #contextOf(type: string, name: string, token: string): ActorContext {
    const { bus, store, clock, random, turn } = this.ports;
    const client = this.#clientOf(actorOriginator(type, name));
    const [directory, events] = [this.get(BusDirectory), this.get(BatchingEventRecorder).by(client)];
    const views = new LentViews(this.get(LiveViews));
    const end = () => views.end();
    const setGuards: ActorContext['setGuards'] = (guarded, guards) =>
      this.sharing ? setOwnersGuards(store, { type, name, token }, guarded, guards) : store.setGuards(guarded, guards);
    return { type, name, token, directory, client, views, events, clock, random, turn, bus, setGuards, end };
  }

  #provide<T>(part: Part<T>, make: () => T): void {
    this.#parts.register(part, { useFactory: instanceCachingFactory(make) });
  }
}
