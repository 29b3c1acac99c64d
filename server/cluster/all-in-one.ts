/**
 * `troupe up --bus … --store …`: runs a host, a gateway and a node agent in one process. More processes can join the
 * same cluster.
 */
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import { TypeCaches } from '../../runtime/views/type-caches.js';
import type { SchedulerConfiguration } from '../../actors/scheduler/profiles/default-profile.js';
import type { AccessFlags } from '../auth/access-options.js';
import { openGates } from '../api/api-gates.js';
import { type AuthorizationMode, authorizationOf, openNotice } from '../auth/authorization.js';
import { knownClusterId } from '../node/cluster-id.js';
import type { EdgeFlag } from '../control-plane/edge-switch.js';
import type { Life } from '../process/process-ports.js';
import type { BalancerPoolFlag } from '../flags/balancer-pool-flag.js';
import type { NodeGraceFlag } from '../flags/node-grace-flag.js';
import { type MachineOptions, startMachine } from '../node/machine.js';
import { type NetworkSwitch, networkSwitch } from '../node/machine-network.js';
import { nodePortsOf } from '../api/node-port.js';
import { podsApiOf } from '../api/pods-api.js';
import { askedServiceRanges } from '../control-plane/service-ranges.js';
import { keptAgentId } from './agent-id.js';
import { startApi } from './gateway.js';
import { type ServiceRangeFlag, startHostProcess } from './host.js';
import { newLife } from './process-life.js';
import { type ClusterOptions, processName } from './settings.js';

export interface AllInOneOptions extends ClusterOptions, BalancerPoolFlag, NodeGraceFlag, EdgeFlag, ServiceRangeFlag {
  readonly api: { readonly host: string; readonly ports: readonly number[] };
  readonly machine: MachineOptions;
  readonly scheduler?: SchedulerConfiguration | undefined;
  readonly authorizationMode?: AuthorizationMode | undefined;
  readonly access?: AccessFlags | undefined;
  readonly network?: NetworkSwitch | undefined;
}

export interface AllInOne {
  readonly url: string;
  readonly port: number;
  readonly kubeconfigPath: string;
  readonly caches: ResourceCaches;
  readonly notice: string | undefined;
  stop(): Promise<void>;
}

/** Throws BusUnusableError, StoreUnusableError, SettingsError or ListenError, after stopping whatever was started. */
export async function startAllInOne(options: AllInOneOptions, dataFolder: string): Promise<AllInOne> {
  const { life, end } = newLife('troupe', dataFolder);
  try {
    return { ...(await started(options, life)), stop: end };
  } catch (error) {
    await end();
    throw error;
  }
}

async function started(options: AllInOneOptions, life: Life): Promise<Omit<AllInOne, 'stop'>> {
  const gates = await openGates(options.access ?? {}, life);
  const authorization = await authorizationOf(gates.authorizers ? 'RBAC' : options.authorizationMode);
  const { plugInChoice, tokenRules, auditedClient } = gates;
  const hosting = { ...life, plugIns: authorization?.plugIns, plugInChoice, tokenRules, auditedClient };
  const { scheduler, cluster } = options;
  const serviceRange6 = askedServiceRanges(options.serviceCidr)?.range6;
  const { wiring, ...authority } = await startHostProcess(options, processName(options), hosting, scheduler, true);
  const { server, ...served } = await startApi(
    wiring,
    { ...authority, ...options.api, cluster, serviceRange6, authorization, gates },
    life,
  );
  const network = networkSwitch(life.dataFolder, options.network, knownClusterId(life.dataFolder) === undefined);
  const clusterId = keptAgentId(life.dataFolder, options.cluster, life.random);
  const { bus } = wiring.ports;
  const openPort = nodePortsOf(server, life.logger);
  const openPodsApi = authorization?.isClosed ? podsApiOf(server, life.logger) : undefined;
  const edge = { host: options.api.host };
  const place = {
    clusterId,
    serviceRange: authority.serviceRange,
    openPort,
    openPodsApi,
    isControlPlane: true,
    network,
    isOneOfMany: true,
    edge,
  };
  const machine = await startMachine(options.machine, { ...life, bus, ...place });
  life.ends.push(() => machine.stop());
  return { ...served, caches: wiring.get(TypeCaches), notice: openNotice(authorization) };
}
