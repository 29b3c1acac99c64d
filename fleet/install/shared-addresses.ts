/** Checks the virtual IP addresses of the store and the API, which move between control-plane nodes by ARP. */
import { networkInterfaces } from 'node:os';
import { CONTROL_PLANE_NODES_MAX, type Fleet, supportsFailover } from '../../schemas/fleet/machines.js';
import { containsIp, ipRangeText, parseIp, parseIpRange, sizeOf } from '../../schemas/go/ip-address.js';
import { type SharedAddresses, entriesOf } from '../settings/pool-problems.js';
import { probeAddress } from './arp-probe.js';

/**
 * Returns one line for each virtual IP that this machine, at `ownAddress`, could not hold. With `areHeld`, the cluster
 * already uses the addresses, so they are not probed.
 */
export async function sharedAddressProblems(
  shared: SharedAddresses,
  ownAddress: string,
  areHeld = false,
): Promise<readonly string[]> {
  const all = Object.entries(networkInterfaces()).flatMap(([device, list = []]) =>
    list.map((entry) => ({ ...entry, device })),
  );
  const own = all.find(({ address }) => address === ownAddress);
  const problems = entriesOf(shared).map(async ([flag, address]) => {
    const unused = 'choose an unused address';
    if (all.some((entry) => entry.address === address)) return `${flag} ${address} belongs to this machine: ${unused}`;
    const problem = subnetProblem(address, own?.cidr ?? `${ownAddress}/32`);
    if (problem !== undefined) return `${flag} ${address} ${problem}`;
    // Probing requires root, which the preflight checks already report.
    if (areHeld || !own || process.getuid?.() !== 0) return [];
    return probeAddress(own.device, address).then(
      (holder) => (holder === undefined ? [] : `${flag} ${address} is in use by the device ${holder}: ${unused}`),
      (error: Error) => `failed to check that ${flag} ${address} is unused: ${error.message}`,
    );
  });
  return (await Promise.all(problems)).flat();
}

/** `ownCidr` is this machine's address with its prefix length. Pure. */
export function subnetProblem(address: string, ownCidr: string): string | undefined {
  const [ip, subnet] = [parseIp(address), parseIpRange(ownCidr)];
  if (!ip || !subnet || !containsIp(subnet, ip))
    return `is outside this machine's subnet ${subnet ? ipRangeText(subnet) : ownCidr}: the virtual IPs and all control-plane nodes must be in one subnet`;
  const isReserved = ip.value === subnet.base || ip.value === subnet.base + sizeOf(subnet) - 1n;
  return isReserved ? `is the network or broadcast address of ${ipRangeText(subnet)}: choose another` : undefined;
}

/** Returns why a cluster with that many control-plane nodes is not highly available, or undefined if it is. Pure. */
export function availabilityWarning(fleet: Fleet, controlPlaneNodes: number): string | undefined {
  const first = fleet.controlMachines[0]!.name;
  const fix = 'run `troupe backup`, reset the control-plane nodes, and run `troupe restore`';
  if (!supportsFailover(fleet))
    return `the cluster is not highly available, however many control-plane nodes it has: it has neither a store address nor a store port, so all writes stop while ${first} is down. To change that, ${fix}`;
  if (fleet.storeAddress && !fleet.apiAddress)
    return `the API is not highly available: without --api-address, a kubeconfig names one machine. Put a load balancer in front of the control-plane nodes, or ${fix} with that flag`;
  if (controlPlaneNodes >= CONTROL_PLANE_NODES_MAX) return undefined;
  return `the cluster is not highly available until it has ${CONTROL_PLANE_NODES_MAX} control-plane nodes: all writes stop while ${first} is down`;
}
