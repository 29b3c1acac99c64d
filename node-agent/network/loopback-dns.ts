/** Makes 127.0.0.11 answer DNS queries in a pod, as it does in Docker's networks. Proxies often name that address. */
import { findSystemExecutable } from '../../runtime/programs/find-executable.js';
import type { NetworkNamespace } from '../containers/pod-interfaces.js';
import { runExecutable } from './executables.js';
import { namespaceFileOf } from './network-namespace.js';

const LOOPBACK_DNS = '127.0.0.11';
/** Running pods have a table of this name. */
const TABLE = 'ip troupe-docker-dns';

/** Idempotent. `address` is the sandbox's; both addresses are IPv4. */
export async function redirectLoopbackDns(namespace: NetworkNamespace, address: string, server: string): Promise<void> {
  const entering = `--net=${namespaceFileOf(namespace)}`;
  const inside = (name: string, args: readonly string[], input?: string) =>
    runExecutable('nsenter', [entering, findSystemExecutable(name) ?? name, ...args], input);
  // A query with a loopback source could not leave the pod. This also fails in any namespace but the pod's.
  await inside('ip', ['route', 'replace', 'local', LOOPBACK_DNS, 'dev', 'lo', 'src', address, 'table', 'local']);
  const rules = [
    `add table ${TABLE}`,
    `add chain ${TABLE} output { type nat hook output priority -100; }`,
    `flush chain ${TABLE} output`,
    ...['udp', 'tcp'].map(
      (kind) => `add rule ${TABLE} output ip daddr ${LOOPBACK_DNS} ${kind} dport 53 dnat to ${server}`,
    ),
  ];
  await inside('nft', ['-f', '-'], `${rules.join('\n')}\n`);
}
