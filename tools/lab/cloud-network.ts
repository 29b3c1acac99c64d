/**
 * Imitates a cloud's network. Each machine has a /32 address in a subnet of its own, and a public address that is on no
 * interface. The router delivers packets only from and to the addresses that it has assigned. Pure.
 */

export const CLOUD_MTU = 1_400;

export interface CloudSubnet {
  /** The router's bridge, to which only this machine is attached. */
  readonly bridge: string;
  readonly router: string;
  readonly address: string;
  readonly publicAddress: string;
}

/** `number` starts at 1. */
export const cloudSubnet = (number: number): CloudSubnet => ({
  bridge: `subnet${number}`,
  router: `10.250.${number}.254`,
  address: `10.250.${number}.${number}`,
  publicAddress: `198.51.100.${number}`,
});

/** The shell script that makes its network namespace the router of that many machines. */
export function cloudRouterScript(machines: number): string {
  const subnets = Array.from({ length: machines }, (_, index) => cloudSubnet(index + 1));
  const each = (line: (subnet: CloudSubnet, index: number) => string): string => subnets.map(line).join('\n');
  const toPrivate = each(({ address, publicAddress }) => `ip daddr ${publicAddress} dnat to ${address}`);
  return `set -e
PATH=/usr/sbin:/sbin:$PATH # On npm's PATH, nft is an unrelated JavaScript tool.
echo 1 > /proc/sys/net/ipv4/ip_forward
${each(
  ({ bridge, router, address, publicAddress }, index) => `
ip link add ${bridge} address 02:01:00:00:00:${(index + 1).toString(16).padStart(2, '0')} type bridge
ip link set ${bridge} mtu ${CLOUD_MTU} up
ip address add ${router}/32 dev ${bridge}
ip route add ${address}/32 dev ${bridge}
ip route add ${publicAddress}/32 dev ${bridge}`,
)}
nft -f - <<'RULES'
table ip cloud {
  chain sources {
    type filter hook prerouting priority raw;
    ${each(({ bridge, address }) => `iifname ${bridge} ip saddr != ${address} drop`)}
  }
  # A machine that is off, or an address that nobody has, is silent.
  chain errors {
    type filter hook output priority filter;
    icmp type destination-unreachable icmp code != frag-needed drop
  }
  chain inbound { type nat hook prerouting priority dstnat; ${toPrivate}; }
  chain own { type nat hook output priority -100; ${toPrivate}; }
  chain outbound {
    type nat hook postrouting priority srcnat;
    ${each(({ address, publicAddress }) => `ct status dnat ip saddr ${address} snat to ${publicAddress}`)}
  }
}
RULES
`;
}

/** The router's shell script that assigns a further address to the subnet's machine. */
export const assignmentScript = ({ bridge }: CloudSubnet, assigned: string): string => `set -e
PATH=/usr/sbin:/sbin:$PATH
ip route replace ${assigned} dev ${bridge}
nft insert rule ip cloud sources iifname ${bridge} ip saddr ${assigned} accept
`;
