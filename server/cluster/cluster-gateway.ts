/** Starts the API server of a multi-process cluster, waiting for the store and the hosts where it needs them. */
import 'reflect-metadata';
import { inject, injectable } from 'tsyringe';
import { kubeletCallsSubject } from '../../bus/subjects.js';
import type { ClusterCertificates } from '../../gateway/access/certificates.js';
import type { GatewayServer } from '../../gateway/gateway-server.js';
import type { Draft } from '../../runtime/writes/resource-client.js';
import { RemoteApis } from '../../runtime/aggregation/remote-apis.js';
import { CrdWatcher } from '../../runtime/kinds/crd-watcher.js';
import type { RedisStore } from '../../runtime/snapshots/redis-store.js';
import { StoreUnavailableError } from '../../runtime/snapshots/snapshot-store.js';
import { LiveViews } from '../../runtime/views/live-views.js';
import { TypeCaches } from '../../runtime/views/type-caches.js';
import { USER_REGISTRY } from '../../schemas/kinds/access/user-registry.js';
import type { ApiCall } from '../../schemas/messages/node-link.js';
import { keyOf, type Node } from '../../schemas/meta/object.js';
import type { KubeletTunnelDependencies, KubeletTunnels } from '../api/kubelet-tunnels.js';
import { type ApiFacts, ApiServerFactory } from '../api/api-server.js';
import { openAccessWarning } from '../auth/authorization.js';
import { ensureDefaults } from '../control-plane/ensure-defaults.js';
import { ensureObjects } from '../control-plane/ensure-objects.js';
import { serveApiTunnels } from '../api/api-tunnels.js';
import type { ProcessContext } from '../process/process-ports.js';
import { assertNoOtherRange6 } from '../control-plane/service-ranges.js';
import { maintainCertificates } from '../auth/served-certificates.js';
import type { WiringPorts } from '../wiring/wiring-ports.js';
import { retryUntilAvailable } from './connections.js';
import { onCaChange } from './ca-watcher.js';
import { gatewayChecks } from '../api/health-checks.js';
import { HostAnnouncements } from '../api/host-announcements.js';
import { HostClocks } from '../api/host-clocks.js';
import { UnsupportedHosts } from '../api/unsupported-hosts.js';
import { ComponentClients } from '../wiring/component-clients.js';
import { PORTS } from '../wiring/wiring-ports.js';

export interface ClusterApi extends Omit<ApiFacts, 'ensure' | 'healthChecks'> {
  readonly store: RedisStore;
  readonly cluster: string;
}

export interface ServedApi {
  readonly server: GatewayServer;
  readonly url: string;
  readonly port: number;
  readonly kubeconfigPath: string;
  readonly notice: string | undefined;
}

@injectable()
export class ClusterGateway {
  constructor(
    @inject(PORTS) private readonly ports: WiringPorts,
    @inject(ApiServerFactory) private readonly api: ApiServerFactory,
    @inject(CrdWatcher) private readonly definitions: CrdWatcher,
    @inject(TypeCaches) private readonly caches: TypeCaches,
    @inject(LiveViews) private readonly views: LiveViews,
    @inject(ComponentClients) private readonly clients: ComponentClients,
    @inject(RemoteApis) private readonly apis: RemoteApis,
  ) {}

  /** Resolves once a host has stored the objects that every cluster starts with. */
  async start({ store, cluster, ...facts }: ClusterApi, context: ProcessContext): Promise<ServedApi> {
    await this.definitions.start();
    await retryUntilAvailable(context, () => this.apis.start());
    await retryUntilAvailable(context, async () => facts.authorization?.follow(this.views));
    const [caches, client] = [this.caches, this.clients.clientFor('gateway')];
    await retryUntilAvailable(context, () => caches.readFromStore(USER_REGISTRY.type, USER_REGISTRY.key));
    await retryUntilAvailable(context, () => assertNoOtherRange6(caches, facts.serviceRange6));
    const ensure = (objects: readonly Draft[]) =>
      retryUntilAvailable(context, () => ensureObjects(caches, client, objects).catch(markTransientIfBusy));
    const hosts = new HostAnnouncements(this.ports.bus, context.clock);
    context.cleanups.push(() => hosts.stop());
    const healthChecks = gatewayChecks({ bus: this.ports.bus, store, caches, hosts });
    const clocks = new HostClocks(this.ports.bus, context.clock);
    context.cleanups.push(() => clocks.stop());
    const findClockOffsets = () => clocks.findOffsets();
    const unsupported = new UnsupportedHosts(this.ports.bus, context.clock);
    context.cleanups.push(() => unsupported.stop());
    const hostChecks = { findClockOffsets, findUnsupportedHosts: () => unsupported.list() };
    const served = await this.api.serve({ ...facts, ...hostChecks, healthChecks, ensure }, context.cleanups);
    void ensureDefaults(context, ensure, facts.authorization, facts.serviceRange);
    const { server, url, port } = served;
    // If every authenticated user may do anything, pods get no route to the API unless the administrator opens one.
    if (facts.authorization) {
      const calls = serveApiTunnels(this.ports.bus, facts.host, port);
      context.cleanups.push(() => calls.unsubscribe());
    }
    const onRenewed = facts.authorization && this.#serveKubeletPorts(server, served.certificates, context);
    const maintained = { ...served, cluster, ...(onRenewed && { onRenewed }) };
    return {
      server,
      url,
      port,
      kubeconfigPath: maintainCertificates(maintained, context, onCaChange(store, context)),
      notice: openAccessWarning(facts.authorization),
    };
  }

  /** Loads the code at the first connection. Returns the function that installs renewed certificates. */
  #serveKubeletPorts(
    server: GatewayServer,
    first: ClusterCertificates,
    { cleanups, random }: ProcessContext,
  ): (next: ClusterCertificates) => Promise<void> {
    let certificates = first;
    let tunnels: KubeletTunnels | undefined;
    const deps: KubeletTunnelDependencies = {
      bus: this.ports.bus,
      random,
      certificates: () => certificates,
      handlerOf: (node) => server.handlerOfNode(node),
      readNode: async (name) => (await this.caches.of('nodes')).get(keyOf(undefined, name))?.object as Node | undefined,
    };
    const calls = this.ports.bus.serveQueue(kubeletCallsSubject, async ({ message }) => {
      const { KubeletTunnels: Tunnels } = await import('../api/kubelet-tunnels.js');
      tunnels ??= new Tunnels(deps);
      await tunnels.accept(message as ApiCall); // Only hosts may publish on this subject.
    });
    cleanups.push(
      () => tunnels?.stop(),
      () => calls.unsubscribe(),
    );
    return async (next) => {
      certificates = next;
      tunnels?.renew();
    };
  }
}

/** Marks 429 and 5xx errors as transient: hosts are starting, shards are moving, or a store server is down. */
function markTransientIfBusy(error: Error & { code?: number }): never {
  throw Object.assign(error, { isRetryable: error instanceof StoreUnavailableError || (error.code ?? 0) >= 429 });
}
