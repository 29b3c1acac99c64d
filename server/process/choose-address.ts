/** Chooses the address by which other machines know this one. Pure. */
import type { NetworkInterfaceInfo } from 'node:os';

export interface MachineInterfaces {
  readonly interfaces: NodeJS.Dict<readonly Pick<NetworkInterfaceInfo, 'address' | 'family'>[]>;
  /** The content of /proc/net/route; empty on other systems. */
  readonly routes: string;
}

/** Loopback, pod and tunnel interfaces. The second pattern also matches container bridges. */
const LINK_INTERFACES = /^(lo|veth|vxlan|wg-[\da-f]{7}$)/;
const INTERNAL_INTERFACES = /^(lo|veth|vxlan|docker|br-|wg-[\da-f]{7}$)/;
/** VPNs, and the networks of other container engines and of virtual machines. */
const VIRTUAL_INTERFACES =
  /^(tailscale|wg|tun|utun|tap|zt|nebula|virbr|podman|cni|flannel|cali|cilium|kube-|lx[cd]br|incusbr|vmnet|vboxnet|mpqemubr|bridge1\d\d)/;

interface Candidate {
  readonly name: string;
  readonly address: string;
  /** Not a fallback, so it is worth keeping once a better interface appears. */
  readonly isLasting: boolean;
}

/** Returns `kept` if the machine still has it, or else the best address. */
export function chooseAddress(machine: MachineInterfaces, kept?: string): Candidate | undefined {
  const all = candidates(machine, 'IPv4');
  return all.find(({ address }) => address === kept) ?? all[0];
}

export function chooseAddress6(machine: MachineInterfaces, address4: string | undefined): string | undefined {
  const own = candidates(machine, 'IPv4').find(({ address }) => address === address4);
  const all = candidates(machine, 'IPv6');
  return (all.find(({ name }) => name === own?.name) ?? all[0])?.address;
}

/** The first IPv4 address in the kernel's order of interfaces. */
export function firstListedAddress({ interfaces }: MachineInterfaces, includesBridges = false): string | undefined {
  const excluded = includesBridges ? LINK_INTERFACES : INTERNAL_INTERFACES;
  const all = Object.entries(interfaces).flatMap(([name, list = []]) => (excluded.test(name) ? [] : list));
  return all.find(({ family }) => family === 'IPv4')?.address;
}

/** Best first: the interfaces of the default routes, other interfaces, and then virtual and link-local ones. */
function candidates({ interfaces, routes }: MachineInterfaces, wanted: 'IPv4' | 'IPv6'): readonly Candidate[] {
  const routed = defaultRouteInterfaces(routes);
  const others = Object.keys(interfaces).filter((name) => !INTERNAL_INTERFACES.test(name));
  const all = [...new Set([...routed, ...others])].flatMap((name) =>
    (interfaces[name] ?? [])
      .filter(({ family, address }) => family === wanted && !/^(fe80:|127\.|::1$)/.test(address))
      .map(({ address }) => ({
        name,
        address,
        isLasting: !VIRTUAL_INTERFACES.test(name) && !address.startsWith('169.254.'),
      })),
  );
  return all.toSorted((a, b) => Number(b.isLasting) - Number(a.isLasting));
}

/** In the order of their metrics. */
function defaultRouteInterfaces(routes: string): readonly string[] {
  return routes
    .split('\n')
    .map((line) => line.split('\t'))
    .filter(([name, destination, , , , , , mask]) => name !== 'lo' && destination === '00000000' && mask === '00000000')
    .sort((a, b) => Number(a[6]) - Number(b[6]))
    .map(([name]) => name!);
}
