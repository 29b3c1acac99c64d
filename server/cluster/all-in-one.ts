/**
 * `troupe up --bus … --store …`: runs a host, a gateway and a node agent in one process. More processes can join the
 * same cluster.
 */
import { localServers } from '../../networking/services/reserved-ports.js';
import { busEndpoints } from './bus-endpoints.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import type { SchedulerConfiguration } from '../../actors/scheduler/profiles/default-profile.js';
import type { Node } from '../../schemas/meta/object.js';
import type { AccessFlags } from '../auth/access-options.js';
import { loadAccessControls } from '../api/access-controls.js';
import { type AuthorizationMode, createAuthorization, openAccessWarning } from '../auth/authorization.js';
import { knownClusterId } from '../node/cluster-id.js';
import type { IngressProxyFlag } from '../control-plane/ingress-proxy-switch.js';
import type { ProcessContext } from '../process/process-ports.js';
import type { BalancerPoolFlag } from '../flags/balancer-pool-flag.js';
import type { ImagePullsFlag } from '../flags/image-pulls-flag.js';
import type { NodeGraceFlag } from '../flags/node-grace-flag.js';
import { type MachineOptions, startMachine } from '../node/machine.js';
import { type NetworkSwitch, resolveNetworkSwitch } from '../node/machine-network.js';
import { createKubeletPortOpener } from '../api/kubelet-port.js';
import { createPodsApiOpener } from '../api/pods-api.js';
import { parseServiceRangeFlag } from '../control-plane/service-ranges.js';
import { ensureAgentId } from './agent-id.js';
import { grantOwnLabels } from './grant-own-labels.js';
import { type ServiceRangeFlag, startHostProcess } from './host.js';
import { createProcessContext } from './process-lifecycle.js';
import { type ClusterOptions, processName } from './settings.js';
import type { TracingFlags } from '../flags/tracing-flags.js';
import type { ContainmentFlags } from '../flags/containment-flags.js';
import type { FeatureFlags } from '../flags/feature-flags.js';
import { features } from '../features.js';
import type { FastReplacementFlag } from '../flags/fast-replacement-flag.js';

export interface AllInOneOptions
  extends ClusterOptions,
    BalancerPoolFlag,
    NodeGraceFlag,
    FastReplacementFlag,
    ImagePullsFlag,
    ContainmentFlags,
    TracingFlags,
    IngressProxyFlag,
    ServiceRangeFlag {
  readonly api: { readonly host: string; readonly ports: readonly number[] };
  readonly dashboardPorts?: readonly number[] | undefined;
  /** The ingress proxy's listen address, if it is not the API's. */
  readonly edgeAddress?: string | undefined;
  readonly machine: MachineOptions;
  readonly scheduler?: SchedulerConfiguration | undefined;
  readonly authorizationMode?: AuthorizationMode | undefined;
  readonly featureFlags: FeatureFlags;
  readonly access?: AccessFlags | undefined;
  readonly network?: NetworkSwitch | undefined;
}

export interface AllInOne {
  readonly url: string;
  readonly port: number;
  readonly dashboardPort: number | undefined;
  readonly kubeconfigPath: string;
  readonly caches: ResourceCaches;
  readonly notice: string | undefined;
  stop(): Promise<void>;
}

/** Throws BusUnusableError, StoreUnusableError, SettingsError or ListenError, after stopping whatever was started. */
export async function startAllInOne(options: AllInOneOptions, dataDirectory: string): Promise<AllInOne> {
  const { context, close } = createProcessContext('troupe', dataDirectory);
  try {
    return { ...(await startComponents(options, context)), stop: close };
  } catch (error) {
    await close();
    throw error;
  }
}

async function startComponents(options: AllInOneOptions, context: ProcessContext): Promise<Omit<AllInOne, 'stop'>> {
  const controls = await loadAccessControls(options.access ?? {}, context);
  const authorization = await createAuthorization(controls.authorizers ? 'RBAC' : options.authorizationMode);
  const { pluginSelection, tokenRules, auditedClient } = controls;
  const hosting = { ...context, plugins: authorization?.plugins, pluginSelection, tokenRules, auditedClient };
  const { scheduler, cluster } = options;
  const serviceRange6 = parseServiceRangeFlag(options.serviceCidr)?.range6;
  const { bus, caches, client, containment, createGateway, ...hostState } = await startHostProcess(
    options,
    processName(options),
    hosting,
    scheduler,
    true,
  );
  const { server, ...served } = await createGateway().start(
    { ...hostState, ...options.api, cluster, serviceRange6, authorization, controls },
    context,
  );
  const { dashboardPorts } = options;
  const servePage = features.find((feature) => feature.servePage)?.servePage;
  const dashboardPort = dashboardPorts && (await servePage?.(server, dashboardPorts, context));
  const network = resolveNetworkSwitch(
    context.dataDirectory,
    options.network,
    knownClusterId(context.dataDirectory) === undefined,
  );
  const clusterId = ensureAgentId(context.dataDirectory, options.cluster, context.random);
  const openPort = createKubeletPortOpener(server, context.logger);
  const openPodsApi = authorization ? createPodsApiOpener(server, context.logger) : undefined;
  const ingressProxy = { host: options.edgeAddress ?? options.api.host };
  const location = {
    clusterId,
    serviceRange: hostState.serviceRange,
    openPort,
    openPodsApi,
    isControlPlane: true,
    registration: { beforeRegistration: (node: Node) => grantOwnLabels(client, node) },
    network,
    isMultiNode: true,
    ingressProxy,
    controlPlaneEndpoints: [
      ...localServers(options.api.host, served.port, dashboardPort),
      ...busEndpoints(options.bus, undefined),
    ],
  };
  if (options.controllers !== false) {
    const machine = await startMachine(options.machine, { ...context, bus, containment, ...location });
    context.cleanups.push(() => machine.stop());
  }
  return { ...served, dashboardPort, caches, notice: openAccessWarning(authorization) };
}
