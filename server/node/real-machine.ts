/** Assembles the node agent of a node that runs real containers. */
import { availableParallelism, totalmem } from 'node:os';
import path from 'node:path';
import { findHostPathHold } from './host-path-holds.js';
import { FileAgentState } from '../../node-agent/node/agent-state.js';
import type { NodeAgentOptions } from '../../node-agent/node/agent-dependencies.js';
import { HeldPodsFile } from '../../node-agent/node/held-pods-file.js';
import type { NodeAgent } from '../../node-agent/node/node-agent.js';
import { MachineClaimHost } from '../../node-agent/claims/machine-claim-host.js';
import type { NodePlugins } from '../../node-agent/volumes/csi/node-plugins.js';
import type { ApiTunnel } from '../../node-agent/network/machines/api-tunnel.js';
import type { PublishedVolumes } from '../../node-agent/volumes/published-volumes.js';
import { addressOwnersOf } from '../../node-agent/offline/address-owners.js';
import { DamageReports } from '../../node-agent/offline/damage-reports.js';
import type { Random } from '../../runtime/process/random.js';
import type { ApiRoute } from '../../networking/services/frontends.js';
import { toNetworkCondition, toServicesCondition } from '../../networking/services/node-network-condition.js';
import { policyAnnotation } from '../../networking/policies/enforcement.js';
import { performRootTask } from '../../node-agent/root-work/root-tasks.js';
import { PLUGIN_ANNOTATION } from '../../schemas/addresses/pod-ranges.js';
import { apiServiceOf } from '../../schemas/addresses/service-ranges.js';
import { valueOf } from '../../schemas/meta/quantity.js';
import type { Machine, MachineDependencies, RealMachineOptions } from './machine.js';
import { LocalApiSwitch } from './local-api-switch.js';
import { openCaches, openNodeKey } from './machine-caches.js';
import { openDataPath } from './machine-data-path.js';
import { openFirewall, watchRuleset } from './machine-firewall.js';
import { createHousekeeping, defaultThresholds } from './machine-housekeeping.js';
import { openIngressProxy, proxyAddressesOf } from './machine-ingress-proxy.js';
import { openMachineLogins } from './machine-logins.js';
import { openMachineMetrics } from './machine-metrics.js';
import { openSiteStore } from './machine-site.js';
import { addressesOf, diskOf, isInUserNamespace, machineIds, podsMaxOf } from './machine-facts.js';
import { openExternalNetwork, openGuardedLinks, openHostPorts, openNetwork } from './machine-network.js';
import { NodeAddress, servedAddresses } from './node-address.js';
import { CLUSTER_DOMAIN, externalDnsAddress, openNodeDns } from './node-dns.js';
import { reservedPortsOf } from './reserved-machine-ports.js';
import { reservedOf } from './reserved-resources.js';
import { loadNodeRuntime } from './runtimes/node-runtime.js';
import { openNodeParts } from './open-node-parts.js';
import { loadOwnPodWatch, openHealing } from './machine-healing.js';

/** A node's default pod CIDR has 256 addresses. */
const RANGE_PODS_MAX = 250;
/** Counted from the registration. Longer than a worker's trial of a new version, during which a boot starts 0.3.0. */
const CONVERT_AFTER_MS = 60_000;

/** Loads the agent's modules. Idempotent. */
export async function loadAgent(machine: RealMachineOptions) {
  const [openRuntime, { DiskVolumes }, { NetworkProbeTransport }, { NodeAgent }, { LinuxHost }] = await Promise.all([
    loadNodeRuntime(machine),
    import('../../node-agent/volumes/disk-volumes.js'),
    import('../../node-agent/probes/network-probe-transport.js'),
    import('../../node-agent/node/node-agent.js'),
    import('../../node-agent/kubelet-api/linux-host.js'),
  ]);
  return { openRuntime, DiskVolumes, NetworkProbeTransport, NodeAgent, LinuxHost };
}

export async function startRealMachine(
  machine: RealMachineOptions,
  nodeName: string,
  deps: MachineDependencies,
  agents: NodeAgentOptions,
): Promise<Machine> {
  const {
    engineLocation,
    upstream,
    reserved,
    thresholds: chosen,
    shutdownSeconds,
    serviceDriver,
    externalNetwork: external,
    edge: edgeFlags = {},
  } = machine;
  const damage = new DamageReports(deps.logger);
  const nodeKey = openNodeKey(deps);
  const firewall = await openFirewall(deps);
  const loading = loadAgent(machine);
  const stopSandboxesIn = async (range: string): Promise<void> =>
    (await import('../../node-agent/network/machines/stop-sandboxes.js')).stopSandboxesIn(runtime, range);
  const [{ DiskVolumes, NetworkProbeTransport, NodeAgent, LinuxHost }, nodeRuntime, network, caches] =
    await Promise.all([
      loading,
      loading.then(({ openRuntime }) => openRuntime(deps)),
      external
        ? openExternalNetwork({ ...deps, firewall }, external)
        : openNetwork(
            {
              ...deps,
              firewall,
              engineLocation,
              addressOwners: () => addressOwnersOf(agent.pods),
              stopSandboxesIn,
              onStatusChanged: () => agent.statusChanged(),
            },
            serviceDriver,
          ),
      openCaches(deps, damage.report, nodeKey),
    ]);
  const { privileges } = nodeRuntime;
  const { bus, clock, random, turn, logger, clusterId, inContainer } = deps;
  const arePoliciesExternal = external?.policies === 'external';
  const policies = !arePoliciesExternal;
  const thresholds = chosen ?? defaultThresholds(deps.isControlPlane);
  const guarded = await openGuardedLinks({ ...deps, policies, reportDamage: damage.report }, network);
  const reservedPorts = reservedPortsOf(deps);
  const hostPorts = await openHostPorts(deps, network, reservedPorts);
  // In a multi-node cluster, any user who can create a Service could otherwise take loopback ports on every node.
  const relaysPublishedPorts = network !== undefined && !deps.isMultiNode && !inContainer;
  const { exporter, ...agentFeatures } = await openNodeParts({
    ...deps,
    logLimits: machine.logs,
    machine: {
      usesSystemLogs: nodeRuntime.usesSystemLogs,
      startAsRoot: nodeRuntime.startAsRoot,
      userLink: inContainer?.userLink,
      hostRoot: inContainer?.hostRoot,
      mayInstall: edgeFlags.yes === true,
      reportDamage: damage.report,
    },
  });
  const runtime = nodeRuntime.openDriver({
    nodeName,
    clusterId,
    clock,
    logger,
    interfaces: guarded ?? network?.links,
    hostPorts,
    logins: inContainer?.logins ?? openMachineLogins(deps, machine.providers),
  });
  const metrics = openMachineMetrics(deps, { thresholds, routesServices: network?.taken !== undefined, exporter });
  metrics.work.instrument(runtime);
  const hasKubeletDirectory = !privileges.isRootless && !inContainer;
  const plugins = hasKubeletDirectory ? await nodePlugins(deps, () => agent) : undefined;
  const volumes = new DiskVolumes({
    plugins,
    published: hasKubeletDirectory ? await publishedVolumes(deps) : undefined,
    root: path.join(deps.dataDirectory, 'pods'),
    findHold: async (mount) =>
      inContainer ? inContainer.userLink.link.call('find-hold', mount) : findHostPathHold(deps.dataDirectory, mount),
    clock,
    ...privileges,
    memory: nodeRuntime.memory,
    nodeKey,
    startAsRoot: nodeRuntime.startAsRoot,
    allocatable: () => ({
      cpuMillis: availableParallelism() * 1_000,
      memoryBytes: totalmem(),
      ephemeralStorageBytes: valueOf(diskOf(deps.dataDirectory)),
    }),
  });
  const address = new NodeAddress(deps);
  const capacity = { 'ephemeral-storage': diskOf(deps.dataDirectory) };
  const isDnsExternal = machine.dns === 'external';
  // Pods on the runtime's own network reach the DNS address only if it has this process's network namespace.
  const isDnsReachable =
    nodeRuntime.hasLocalSocket && (network !== undefined || (!inContainer && engineLocation !== 'elsewhere'));
  const dns = isDnsExternal || !isDnsReachable ? undefined : await openNodeDns(deps, upstream);
  const dnsServer = isDnsExternal ? await externalDnsAddress(deps, network !== undefined) : dns?.address;
  const testedDns = { address: dnsServer, isExternal: isDnsExternal };
  const dataPath = network && (await openDataPath(network, testedDns, () => agent.statusChanged(), deps));
  const healing =
    network && deps.isMultiNode
      ? await openHealing(deps, {
          address: address.current,
          reportDamage: damage.report,
          onNeighbors: (neighbors) => void firewall.update({ neighbors }),
          onLoss: () => network.repairRoutes?.(),
          onHeld: (ip) => ingressProxy.openToSite(ip),
        })
      : undefined;
  const relay = deps.kubeletPort
    ? await (await import('./kubelet-relay.js')).openKubeletRelay(
        { node: nodeName, address: address.current, port: deps.kubeletPort },
        deps,
      )
    : undefined;
  const openKubeletPort = async () => {
    const port = relay?.port ?? (await deps.openPort?.(nodeName, address.current));
    return port === undefined ? undefined : { address: address.current, port };
  };
  let kubelet = await openKubeletPort();
  let undelivered: readonly string[] = [];
  let conflicts: ReadonlyMap<string, string> | undefined;
  const options: NodeAgentOptions = {
    ...agents,
    clusterDns: dnsServer === undefined ? undefined : { servers: [dnsServer], domain: CLUSTER_DOMAIN },
    serviceLinks: true,
    ...machineIds(),
    isInUserNamespace: isInUserNamespace(),
    get addresses() {
      return addressesOf(nodeName, address.current);
    },
    podsMax: Math.min(
      podsMaxOf(totalmem()),
      (deps.isMultiNode || external) && network ? RANGE_PODS_MAX : Number.POSITIVE_INFINITY,
    ),
    network: () =>
      (external ? toServicesCondition : toNetworkCondition)(network?.taken, undelivered, hostPorts?.lost, conflicts),
    ingressProxyCondition: () => ingressProxy.condition,
    routesCondition: () => ingressProxy.routesCondition,
    dataPathCondition: () => address.problem ?? dataPath?.monitor.condition,
    encryptionCondition: () => network?.encryptionCondition,
    secretsOnDisk: () => volumes.secretsOnDisk,
    volumesInUse: () => plugins?.volumesInUse,
    devices: () => plugins?.devices?.counts,
    annotations: {
      ...agents.annotations,
      ...inContainer?.annotations,
      ...network?.annotations,
      ...metrics.annotations,
      ...healing?.annotations,
      ...policyAnnotation(network !== undefined && policies, arePoliciesExternal),
      [PLUGIN_ANNOTATION]: external ? 'external' : 'troupe',
    },
    capacity,
    evictionHard: Object.fromEntries(thresholds.map(({ signal, least }) => [signal, least])),
    reserved: reservedOf(
      { memoryBytes: totalmem(), diskBytes: valueOf(capacity['ephemeral-storage']) },
      thresholds,
      reserved,
    ),
    get agentPort() {
      return kubelet?.port;
    },
  };
  void firewall.update({ dns: dns?.address, kubelet, ...(!network && { hasBridgedPods: true }) });
  const dataStore = new FileAgentState(path.join(deps.dataDirectory, 'agent.json'), damage.report);
  const tunnel =
    network && deps.isMultiNode && !deps.openPodsApi ? await createApiTunnel(random, () => agent) : undefined;
  const anyTunnel = tunnel ?? relay?.tunnel;
  const localApi = tunnel && new LocalApiSwitch();
  const ingressProxy = openIngressProxy(nodeName, edgeFlags, deps, (ingress) => void firewall.update({ ingress }));
  const agent: NodeAgent = new NodeAgent({
    nodeName,
    bus,
    runtime,
    volumes,
    transport: new NetworkProbeTransport(),
    clock,
    random,
    turn,
    logger,
    dataStore,
    ...caches,
    localApi,
    workMetrics: metrics.work,
    containment: deps.containment,
    siteStore: openSiteStore(deps.dataDirectory, damage.report),
    heldPods: new HeldPodsFile(deps.dataDirectory, random.uuid()),
    devices: () => plugins?.devices,
    claimHost: new MachineClaimHost({
      dataDirectory: deps.dataDirectory,
      bootId: options.bootId ?? '',
      reportDamage: damage.report,
      findDriver: plugins && ((name) => plugins.claimDrivers?.find(name)),
      healthOf: (...device) => plugins?.claimDrivers?.healthOf(...device),
    }),
    isStillRouted: (address) => network?.links.hasNewClients?.(address) || ingressProxy.isRoutingTo(address),
    host: new LinuxHost(
      () => address.current,
      deps.dataDirectory,
      async (id) => runtime.stats?.(id),
      {
        network: network?.status,
        testDataPath: dataPath && (() => dataPath.monitor.test()),
        ingressProxy: ingressProxy.status,
        edgeMetrics: ingressProxy.metrics,
        countRequests: ingressProxy.countRequests,
        edgeRequests: ingressProxy.lastRequests,
        ...metrics.reports,
      },
      anyTunnel && ((id, stream) => (relay?.tunnel.isWaiting(id) ? relay.tunnel : anyTunnel).join(id, stream)),
    ),
    ...agentFeatures,
    loadHealing: healing?.load ?? loadOwnPodWatch,
    // An external plug-in would not apply NetworkPolicies to spares, which lack their workloads' labels.
    healingRole: { canHoldSpares: !external, isAlone: !healing },
    loadHousekeeping: createHousekeeping(deps, {
      thresholds,
      shutdownSeconds,
      isEngineElsewhere: engineLocation === 'elsewhere',
    }),
    options,
  });
  damage.sendTo(agent);
  hostPorts?.onLostChange(() => agent.statusChanged());
  if (tunnel) localApi?.follow({ agent, tunnel, guarded, reportDamage: damage.report, nodeKey, deps });
  dns?.serveFrom(
    agent.feeds,
    ingressProxy,
    () => agent.pods,
    () => network?.taken !== undefined,
  );
  await network?.follow(agent.feeds, nodeName, async ({ gateway, hasIpv6 }) => {
    ingressProxy.openToPods(gateway);
    const api = await openApiEndpoint(gateway, deps, tunnel);
    await firewall.update({ api: api?.endpoint });
    const { externalAddress } = agents;
    const readOwn = () => servedAddresses(hasIpv6, externalAddress);
    let own = readOwn();
    address.onMove(() => void (own = readOwn()));
    return {
      node: nodeName,
      get addresses() {
        return own;
      },
      onAddressChange: (listener) => address.onMove(listener),
      externalAddress,
      api: api && localApi ? localApi.adaptRoute(api, deps.tunnelsApi) : api,
      onUndelivered(addresses) {
        undelivered = addresses;
        agent.statusChanged();
      },
      onConflicts(all) {
        conflicts = all;
        agent.statusChanged();
      },
      isDnsExternal,
      controlPlane: deps.controlPlaneEndpoints,
      reserved: reservedPorts,
      isOnLocalhost: ({ isPublished }) => inContainer !== undefined || (relaysPublishedPorts && isPublished === true),
    };
  });
  guarded?.follow(agent.feeds);
  const rulesetWatch =
    (network ?? guarded ?? hostPorts) && (await watchRuleset([guarded, network, hostPorts, firewall], deps));
  if (relaysPublishedPorts) hostPorts?.followPublishedPorts(agent.feeds);
  ingressProxy.follow(agent, deps.ingressProxy?.isOff);
  address.onMove(async () => {
    ingressProxy.moveTo(proxyAddressesOf(deps));
    for (const pod of agent.pods) pod.wake();
    kubelet = await openKubeletPort();
    await firewall.update({ kubelet });
  });
  address.watch(() => agent.statusChanged());
  await plugins?.resume();
  const started = agent.start().then(() => {
    void dataPath?.monitor.test();
    clock.after(CONVERT_AFTER_MS, () => nodeKey.allowConversion());
  });
  return {
    nodeNames: [nodeName],
    agent,
    registered: started,
    async stop() {
      address.stop();
      rulesetWatch?.stop();
      await dataPath?.stop();
      await dns?.handOver();
      await agent.stop();
      await ingressProxy.stop();
      await exporter?.stop();
      await Promise.all([caches.feedCache.close(), caches.configCache?.close()]);
      plugins?.stop();
      await dns?.stop();
      tunnel?.close();
      relay?.tunnel.close();
      await localApi?.stop();
      await network?.stop();
      await guarded?.stop();
      await hostPorts?.stop();
      await firewall.stop();
      nodeRuntime.stop();
      await runtime.close();
    },
  };
}

/** CSI drivers run as root, so only an agent that runs as root can call them. */
async function nodePlugins(
  { dataDirectory, clock, logger }: MachineDependencies,
  agent: () => NodeAgent,
): Promise<NodePlugins> {
  const { bootId = '' } = machineIds();
  const { NodePlugins: Plugins } = await import('../../node-agent/volumes/csi/node-plugins.js');
  return new Plugins({
    dataDirectory: path.resolve(dataDirectory),
    clock,
    logger,
    bootId,
    reportDrivers: (drivers) => agent().reportDrivers(drivers),
    removeSlices: (driver) => agent().removeSlices(driver),
    onDevicesChanged: () => {
      for (const pod of agent().pods) pod.devicesChanged();
    },
    podResources: {
      activePods: () => [...agent().pods].flatMap(({ holdsResources, pod }) => (holdsResources ? [pod] : [])),
      claimedDevices: (podUid, container) => agent().claims.devicesOf(podUid, container),
    },
    asRoot: performRootTask,
  });
}

async function publishedVolumes({ dataDirectory, logger }: MachineDependencies): Promise<PublishedVolumes> {
  const [{ PublishedVolumes: Volumes }, { kubeletDirectory }] = await Promise.all([
    import('../../node-agent/volumes/published-volumes.js'),
    import('../../node-agent/volumes/csi/kubelet-directory.js'),
  ]);
  return new Volumes({ root: kubeletDirectory, dataDirectory: path.resolve(dataDirectory), logger });
}

/** Creates the tunnel through which pods reach the API on a machine that has no gateway. */
async function createApiTunnel(random: Random, agent: () => NodeAgent): Promise<ApiTunnel> {
  const { ApiTunnel: Tunnel } = await import('../../node-agent/network/machines/api-tunnel.js');
  return new Tunnel(random, (id) => agent().connectApi(id));
}

async function openApiEndpoint(
  gateway: string,
  { serviceRange, openPodsApi, logger }: MachineDependencies,
  tunnel: ApiTunnel | undefined,
): Promise<ApiRoute | undefined> {
  const port = await (openPodsApi?.(gateway) ??
    tunnel?.open(gateway).catch((error: Error) => {
      logger.warn(
        { gateway, error: error.message },
        'failed to open the API tunnel, pods on this node may be unable to reach the API',
      );
      return undefined;
    }));
  if (port === undefined) return undefined;
  return { ...apiServiceOf(serviceRange), endpoint: { address: gateway, port } };
}
