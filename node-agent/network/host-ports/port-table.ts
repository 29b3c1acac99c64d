/**
 * Renders the nftables table that forwards hostPorts to pods. A machine has few hostPorts, so each gets its own rule.
 * Pure.
 */
import { ipText, parseIp } from '../../../schemas/go/ip-address.js';
import type { PortMapping } from '../../containers/container-runtime.js';
import type { OpenPorts } from '../../containers/host-ports.js';
import { digitOf, ruleFamilies } from '../services/rule-families.js';

/**
 * Returns the hostIP in nftables syntax: '' if unset, undefined if invalid. Kubernetes accepts any text in this field.
 */
export function hostIpOf({ hostIP = '' }: PortMapping): string | undefined {
  const address = parseIp(hostIP);
  return hostIP === '' ? '' : address && ipText(address);
}

const isEverywhere = (hostIP: string): boolean => ['', '0.0.0.0', '::'].includes(hostIP);

/** Returns the addresses on which the port is open. `all` lists the machine's addresses. */
export function addressesOf(port: PortMapping, all: readonly string[]): readonly string[] {
  const hostIP = hostIpOf(port);
  if (hostIP === undefined) return [];
  return isEverywhere(hostIP) ? all : [hostIP];
}

function rulesOf(port: PortMapping, address: string): readonly string[] {
  const [hostIP, { digit, ip }] = [hostIpOf(port), ruleFamilies[digitOf(address)]];
  if (hostIP === undefined || (hostIP !== '' && digitOf(hostIP) !== digit)) return [];
  const to = isEverywhere(hostIP) ? `meta nfproto ipv${digit}` : `${ip} daddr ${hostIP}`;
  const end = `${digit === 4 ? address : `[${address}]`}:${port.containerPort}`;
  return [`${to} ${port.protocol.toLowerCase()} dport ${port.hostPort} dnat ${ip} to ${end}`];
}

/**
 * Service rules take precedence. If two sandboxes claim a port, the newer one wins, because it replaces the older.
 * Forwarding 127.0.0.1 requires route_localnet on the pod's interface, so packets that pods themselves send to
 * 127.0.0.0/8 are dropped. The kernel never forwards ::1.
 */
export function portTableText(table: string, open: readonly OpenPorts[]): string {
  const rules = open
    .toReversed()
    .flatMap(({ addresses, ports }) => ports.flatMap((port) => addresses.flatMap((address) => rulesOf(port, address))));
  return `table inet ${table} {
  chain ports {
    ip6 daddr ::1 return
    ${rules.join('\n    ')}
  }
  chain nat_pre {
    type nat hook prerouting priority dstnat + 1
    fib daddr type local goto ports
  }
  chain nat_out {
    type nat hook output priority -99
    fib daddr type local goto ports
  }
  chain nat_post {
    type nat hook postrouting priority srcnat
    ip saddr 127.0.0.0/8 ip daddr { ${open.map(({ addresses }) => addresses[0]).join(', ')} } masquerade
  }
  chain localhost {
    type filter hook prerouting priority raw
    iifname "veth*" ip daddr 127.0.0.0/8 drop
  }
}`;
}
