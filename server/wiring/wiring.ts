/**
 * The composition root: registers the components of a Troupe process with tsyringe. Components outside server/ know
 * nothing of the container, so a factory here calls each one's constructor. The classes in server/ that assemble them
 * declare their dependencies with `@inject`. Only the entry point of a process holds the container and resolves from
 * it.
 */
import 'reflect-metadata';
import {
  container as root,
  type DependencyContainer,
  type InjectionToken,
  instanceCachingFactory,
  Lifecycle,
} from 'tsyringe';
import { EventExpiry } from '../../actors/controllers/cleanup/event-expiry.js';
import { Heartbeats } from '../../actors/node-links/heartbeats.js';
import { NodeSites } from '../../actors/node-links/sites/node-sites.js';
import { ResourceActor } from '../../actors/resources/resource-actor.js';
import { CachedFrontProxy } from '../../gateway/access/front-proxy.js';
import { BusDirectory } from '../../runtime/actor/bus-directory.js';
import { RemoteApis } from '../../runtime/aggregation/remote-apis.js';
import { RemoteServers } from '../../runtime/aggregation/remote-servers.js';
import { Admission } from '../../runtime/writes/admission.js';
import { KeyedMutex } from '../../runtime/process/keyed-mutex.js';
import { ActorResourceClient } from '../../runtime/writes/actor-resource-client.js';
import { BatchingEventRecorder } from '../../runtime/writes/batching-event-recorder.js';
import { CreationGuards } from '../../runtime/writes/creation-guards.js';
import { defaultPlugins } from '../../admission/default-plugins.js';
import { ProcessAuthorizer } from '../../admission/permissions/process-authorizer.js';
import { ActorHost } from '../../runtime/host/actor-host.js';
import { GroupCommit } from '../../runtime/host/group-commit.js';
import { Markers } from '../../runtime/host/markers.js';
import { newestTypes } from '../../runtime/host/newest-types.js';
import { ResourceHost } from '../../runtime/host/resource-host.js';
import { Transitions } from '../../runtime/host/transitions.js';
import { CrdWatcher } from '../../runtime/kinds/crd-watcher.js';
import { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import { OwnedShards } from '../../runtime/shards/owned-shards.js';
import { UsageReader } from '../../runtime/usage/usage-reader.js';
import { LiveViews } from '../../runtime/views/live-views.js';
import { TypeCaches } from '../../runtime/views/type-caches.js';
import { createPostJson } from '../../runtime/webhooks/post-json.js';
import { hiddenKinds, kinds } from '../../schemas/kind-registry.js';
import type { Event, KubeObject } from '../../schemas/meta/object.js';
import { ActorContexts } from './actor-contexts.js';
import { ComponentClients } from './component-clients.js';
import { createRbacAuthorizer } from './rbac-authorizer-loader.js';
import type { Sharing, WiringPorts } from './wiring-ports.js';
import { systemOriginator } from './system-originator.js';
import { HOST_PARTS, PORTS, SHARING } from './wiring-ports.js';
import { StoreNamespaceGuards } from './store-namespace-guards.js';
import { features } from '../features.js';

/**
 * Each component is created once, when something first depends on it, so a gateway has none of those for hosting.
 * Without `sharing`, this process is the only one in its cluster.
 */
export function createContainer(ports: WiringPorts, sharing?: Sharing): DependencyContainer {
  const container = root.createChildContainer();
  container.register(PORTS, { useValue: ports });
  container.register(SHARING, { useFactory: () => sharing });
  container.register(ComponentClients, { useClass: ComponentClients }, { lifecycle: Lifecycle.ContainerScoped });
  registerReading(container, ports, sharing);
  registerAggregation(container, ports);
  registerWriting(container, ports, sharing);
  registerHosting(container, ports, sharing);
  return container;
}

/** Kinds, caches and views. */
function registerReading(container: DependencyContainer, ports: WiringPorts, sharing?: Sharing): void {
  const { store, clock, logger } = ports;
  provide(container, KindCatalog, () => new KindCatalog(kinds, hiddenKinds));
  provide(container, TypeCaches, () => {
    const catalog = container.resolve(KindCatalog);
    const synced = sharing?.caches ?? {
      soleWriter: true,
      beforeLoad: (type) => container.resolve(OwnedShards).claimAll([type]),
    };
    const caches = new TypeCaches((type) => catalog.byType(type), store, clock, synced);
    catalog.onChange((type) => caches.handleRedefinition(type));
    ports.containment?.readObjectsFrom(caches);
    return caches;
  });
  provide(container, LiveViews, () => new LiveViews(container.resolve(TypeCaches), clock, ports));
  provide(container, CrdWatcher, () => {
    return new CrdWatcher({
      caches: container.resolve(TypeCaches),
      catalog: container.resolve(KindCatalog),
      clock,
      logger,
    });
  });
}

/** Access to aggregated API servers. */
function registerAggregation(container: DependencyContainer, ports: WiringPorts): void {
  const { bus, store, clock, random } = ports;
  provide(container, CachedFrontProxy, () => new CachedFrontProxy(store, clock, random));
  provide(container, RemoteApis, () => new RemoteApis(container.resolve(TypeCaches)));
  provide(container, RemoteServers, () => {
    return new RemoteServers({
      bus,
      caches: container.resolve(TypeCaches),
      random,
      frontProxy: container.resolve(CachedFrontProxy),
    });
  });
}

/** The write path, shared by all originators. */
function registerWriting(container: DependencyContainer, ports: WiringPorts, sharing?: Sharing): void {
  const { bus, clock, random, turn, plugins = [], pluginSelection: choice, containment } = ports;
  provide(
    container,
    BusDirectory,
    () => new BusDirectory(bus, clock, { ...sharing?.askOptions, layout: ports.layout }),
  );
  provide(container, UsageReader, () => new UsageReader(container.resolve(BusDirectory)));
  provide(container, ResourceActor, () => new ResourceActor(clock, random));
  provide(container, Admission, () => {
    const deps = {
      caches: container.resolve(TypeCaches),
      kinds: container.resolve(KindCatalog),
      directory: container.resolve(BusDirectory),
    };
    const post = ports.postToWebhook ?? createPostJson(bus);
    const authorizer = container.resolve(ProcessAuthorizer);
    choice?.manifests?.follow(clock, ports.logger);
    return new Admission([
      ...defaultPlugins(
        { ...deps, clock, random, turn, post, authorizer, choice, containment },
        features.flatMap((feature) => feature.plugins ?? []),
      ),
      ...plugins,
    ]);
  });
  provide(
    container,
    ProcessAuthorizer,
    () => new ProcessAuthorizer(() => createRbacAuthorizer(container.resolve(LiveViews))),
  );
  provide(container, CreationGuards, () => {
    const createNamespace = choice?.provideNamespace;
    const provided =
      createNamespace &&
      ((name: string) => createNamespace(container.resolve(ComponentClients).clientFor('gateway'), name));
    return new CreationGuards(container.resolve(TypeCaches), provided);
  });
  provide(container, ActorResourceClient, () => {
    const catalog = container.resolve(KindCatalog);
    const deps = {
      directory: container.resolve(BusDirectory),
      caches: container.resolve(TypeCaches),
      admission: container.resolve(Admission),
      guards: container.resolve(CreationGuards),
      retries: new KeyedMutex(),
      rules: container.resolve(ResourceActor),
      clock,
      random,
      kindByType: (type: string) => catalog.byType(type),
      mayRetransmit: sharing !== undefined,
    };
    return new ActorResourceClient(deps, systemOriginator('control-plane'));
  });
}

/** The components that serve this process's shards. */
function registerHosting(container: DependencyContainer, ports: WiringPorts, sharing?: Sharing): void {
  const { bus, store, clock, turn, logger, incarnation, containment } = ports;
  const mayAct = sharing?.askOptions.mayAct;
  const { userMessagesMax, recordsClock } = sharing ?? {};
  provide(container, OwnedShards, () => new OwnedShards(store, incarnation));
  provide(container, GroupCommit, () => {
    const [{ eventLog }, caches] = [container.resolve<WiringPorts>(PORTS), container.resolve(TypeCaches)];
    const uidOf = ({ metadata }: KubeObject) => {
      const namespaces = caches.loaded('namespaces');
      if (!namespaces) caches.of('namespaces').catch(() => {}); // The store reports its own outages.
      return namespaces?.get(metadata.namespace ?? '')?.uid;
    };
    const onEvent = eventLog && ((event: KubeObject) => eventLog.record(event as Event, uidOf(event)));
    return new GroupCommit(store, turn, sharing?.onCommits, sharing && clock, onEvent);
  });
  provide(container, ResourceHost, () => {
    const [behaviour, commits, shards] = [
      container.resolve(ResourceActor),
      container.resolve(GroupCommit),
      container.resolve(OwnedShards),
    ];
    const deps = { bus, store, commits, shards, behaviour, logger, clock, layout: ports.layout };
    return new ResourceHost({ ...deps, mayAct, userMessagesMax, recordsClock, containment });
  });
  provide(container, Transitions, () => new Transitions(clock));
  provide(container, ActorHost, () => {
    const transitions = container.resolve(Transitions);
    const deps = { bus, shards: container.resolve(OwnedShards), clock, logger, mayAct, recordsClock, transitions };
    const contexts = container.resolve(ActorContexts);
    return new ActorHost({ ...deps, containment }, (type, name, token) => contexts.create(type, name, token));
  });
  provide(container, Heartbeats, () => sharing?.heartbeats ?? new Heartbeats(clock));
  provide(container, NodeSites, () => new NodeSites(container.resolve(TypeCaches)));
  provide(container, HOST_PARTS, () => {
    const caches = container.resolve(TypeCaches);
    const deps = { ...ports, caches, kinds: container.resolve(KindCatalog), guards: new StoreNamespaceGuards(store) };
    return features
      .map((feature) => ports.simulatedFeatures?.find(({ name }) => name === feature.name) ?? feature)
      .flatMap((feature) => feature.host?.(deps) ?? []);
  });
  provide(container, BatchingEventRecorder, () => {
    const shards = container.resolve(OwnedShards);
    // The recorder's slots are those of the default count, which every other count divides.
    const isNear = (slot: number) =>
      shards.token('events', ports.layout ? slot % ports.layout.slotsOf('events') : slot) !== undefined;
    return new BatchingEventRecorder(clock, isNear);
  });
  provide(container, Markers, () => {
    const [caches, kinds, shards] = [
      container.resolve(TypeCaches),
      container.resolve(KindCatalog),
      container.resolve(OwnedShards),
    ];
    const types = () => (sharing ? newestTypes(store, kinds, shards) : caches.all());
    return new Markers(clock, container.resolve(GroupCommit), shards, types);
  });
  provide(container, EventExpiry, () => {
    return new EventExpiry(container.resolve(ComponentClients).clientFor('event-expiry'), clock, () =>
      container.resolve(ResourceHost).ownedOrReleased('events'),
    );
  });
}

function provide<T>(container: DependencyContainer, token: InjectionToken<T>, create: () => T): void {
  container.register(token, { useFactory: instanceCachingFactory(create) });
}
