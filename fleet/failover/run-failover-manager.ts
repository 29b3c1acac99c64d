/**
 * `troupe failover-manager`: runs this control-plane node's failover manager, which manages the Redis primary and the
 * virtual IPs.
 */
import { type LeasedAddress, LeasedAddresses } from '../../node-agent/network/leased-addresses/leased-addresses.js';
import type { AddressName, VirtualIps } from './virtual-ips.js';
import { FailoverManager } from './failover-manager.js';
import { failoverTimings } from './failover-timings.js';
import { RedisStoreServer } from './redis-store-server.js';
import { runUntilSignal } from '../../server/cluster/process-lifecycle.js';
import { type ControlPlaneNode, localControlPlaneNode, type VirtualIp } from '../../schemas/fleet/machines.js';
import type { ProcessContext } from '../../server/process/process-ports.js';
import { cidrOf, describeLostAddress } from '../state/own-address.js';
import { ApiProbe } from './api-probe.js';
import { FleetFile } from './fleet-file.js';
import { NftablesPortGate, removeGateRules } from './nftables-port-gate.js';
import { PortLease, withStorePort } from './port-lease.js';
import { restoreResets, suppressResets } from './suppress-resets.js';
import { createEtcdRegister } from './create-etcd-register.js';

export interface FailoverManagerOptions {
  readonly fleet: string;
  readonly data: string;
}

export function runFailoverManager({ fleet, data }: FailoverManagerOptions): Promise<void> {
  return runUntilSignal('keeper', data, (context) =>
    manageFailover(new FleetFile(fleet, context.clock, context.logger), context),
  );
}

async function manageFailover(file: FleetFile, { clock, logger, progress, cleanups }: ProcessContext): Promise<void> {
  const { machine, ports, storeAddress, storePort, apiAddress } = file.fleet;
  const own = localControlPlaneNode(file.fleet);
  if (!own) throw new Error(`${machine} is a worker node: the failover manager runs only on control-plane nodes`);
  // A copy of a node's disk would otherwise command the original's Redis, and vote in its name.
  const lostAddress = describeLostAddress(file.fleet);
  if (lostAddress !== undefined) throw new Error(lostAddress);
  if (!storeAddress && storePort === undefined)
    throw new Error('the fleet file has no storeAddress or storePort, one of which the failover manager requires');
  const addresses = (storeAddress ?? apiAddress) && new LeasedAddresses({ clock, logger });
  const gate =
    storePort === undefined
      ? undefined
      : new NftablesPortGate(
          { address: own.address, storePort, redisPort: ports.redis },
          (name) => redisEndpoints(file).get(name)?.host,
        );
  if (gate) {
    cleanups.push(() =>
      removeGateRules()
        .catch(() => {})
        .finally(() => gate.close()),
    );
    await gate.install();
  }
  const virtualIps = byName(addresses, { store: storeAddress, api: apiAddress && inSubnetOf(own, apiAddress) });
  const server = new RedisStoreServer({ ...redisOf(file, own), machines: () => redisEndpoints(file), clock });
  const api = apiAddress && new ApiProbe(apiAddress.address, ports.api, clock);
  if (apiAddress) {
    await suppressResets(apiAddress.address, ports.api).catch((error: Error) =>
      logger.warn(
        { error: error.message },
        'failed to suppress TCP resets: connections may be refused briefly when the API moves',
      ),
    );
    cleanups.push(() => restoreResets().catch(() => {}));
  }
  const isLeaving = () => localControlPlaneNode(file.fleet)?.isLeaving === true;
  const running = new FailoverManager({
    me: machine,
    machines: () => file.fleet.controlMachines.map(({ name }) => name),
    // The Redis primary moves after the gateway has stopped, whose last requests would otherwise wait for the store.
    isLeaving: () => isLeaving() && !api?.isAlive && !api?.isDraining(true),
    register: createEtcdRegister(file, clock),
    server,
    addresses: gate ? withStorePort(virtualIps, new PortLease(gate, { clock, logger })) : virtualIps,
    isApiAlive: () => api?.isAlive ?? false,
    isApiDraining: () => api?.isDraining(isLeaving()) ?? false,
    clock,
    logger,
  });
  const finished = running.run();
  cleanups.push(async () => {
    running.stop();
    await finished;
    server.close();
    addresses?.close();
  });
  progress.print(
    `Failover manager on ${machine} is managing the store at ${storeAddress?.address ?? `port ${storePort}`}.`,
  );
  const failure = Promise.race([addresses?.exited, gate?.failed].filter((reason) => reason !== undefined));
  await Promise.race([finished, failure.then((reason) => Promise.reject(new Error(reason)))]);
}

/**
 * Makes the virtual IP a secondary address of the node's subnet. Clients on this machine then connect to it from the
 * node's own address, instead of from the virtual IP, with which they would get no reply once it has moved.
 */
function inSubnetOf({ address }: ControlPlaneNode, shared: VirtualIp): LeasedAddress {
  const [, prefixLength = '32'] = cidrOf(address).split('/');
  return { ...shared, prefixLength: Number(prefixLength) };
}

function byName(
  leased: LeasedAddresses | undefined,
  all: Readonly<Record<AddressName, LeasedAddress | undefined>>,
): VirtualIps {
  return {
    renew: async (name, untilMs) =>
      all[name] !== undefined &&
      leased !== undefined &&
      leased.hold(all[name], untilMs + failoverTimings.addressLeaseMs),
    release: async (name) => all[name] && leased?.releaseAddress(all[name]),
  };
}

/** Redis is reached at the machine's own address, which its certificate names. */
function redisOf(file: FleetFile, { address }: ControlPlaneNode) {
  const password = file.secret('redisAdmin');
  const username = password === undefined ? undefined : 'troupe.admin';
  const { cluster, ports } = file.fleet;
  return { cluster, host: address, port: ports.redis, username, password, ca: file.secret('ca') };
}

function redisEndpoints({ fleet }: FleetFile) {
  return new Map(
    fleet.controlMachines.map(({ name, address }) => [name, { host: address, port: fleet.ports.redis }] as const),
  );
}
