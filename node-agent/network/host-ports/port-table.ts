/** The table of nftables that leads from ports of the machine to its pods. A machine has few, so each is a rule. Pure. */
import { ipText, parseIp } from '../../../schemas/go/ip-address.js';
import type { PortMapping } from '../../containers/container-runtime.js';
import type { OpenPorts } from '../../containers/host-ports.js';
import { digitOf, ruleFamilies } from '../services/rule-families.js';

/** As nftables reads it; '' for none, and undefined where it is no address. Kubernetes stores any text there. */
export function hostIpOf({ hostIP = '' }: PortMapping): string | undefined {
  const address = parseIp(hostIP);
  return hostIP === '' ? '' : address && ipText(address);
}

const isEverywhere = (hostIP: string): boolean => ['', '0.0.0.0', '::'].includes(hostIP);

/** Those at which the port is open, on a machine that has `all`. */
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
 * Services come first. Of two sandboxes with one port the later has it, since the other is its predecessor. The kernel leads 127.0.0.1 only to interfaces that may speak of it, so
 * what pods say to it themselves is dropped; it never leads ::1.
 */
export function portTableText(table: string, open: readonly OpenPorts[]): string {
  const rules = open
    .toReversed()
    .flatMap(({ addresses, ports }) => ports.flatMap((port) => addresses.flatMap((one) => rulesOf(port, one))));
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
