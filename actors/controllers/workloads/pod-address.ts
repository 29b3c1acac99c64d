/** A pod's IPs, DNS names and named ports, from which Service endpoints are built. */
import { isTerminalPhase } from '../../../schemas/meta/pod-phase.js';
import type { Pod, PodSpec } from '../../../schemas/meta/object.js';

export interface NamedPort {
  readonly name: string;
  readonly protocol: string;
  readonly port: number;
}

export interface PodAddress {
  readonly ips: readonly string[];
  readonly hostname: string;
  readonly subdomain: string;
  /** The ports that a Service can target by name. */
  readonly ports: readonly NamedPort[];
}

const NO_PORTS: readonly NamedPort[] = [];

function namedPorts({ containers, initContainers = [] }: PodSpec): readonly NamedPort[] {
  const sidecars = initContainers.filter(({ restartPolicy }) => restartPolicy === 'Always');
  const ports: NamedPort[] = [];
  for (const container of [...containers, ...sidecars]) {
    for (const { name, protocol = 'TCP', containerPort } of container.ports ?? [])
      if (name) ports.push({ name, protocol, port: containerPort });
  }
  return ports.length === 0 ? NO_PORTS : ports;
}

/** Returns undefined if the pod has no IP yet or has finished. */
export function podAddressOf({ spec, status }: Pod): PodAddress | undefined {
  if (!status || isTerminalPhase(status.phase)) return undefined;
  const ips = (status.podIPs ?? []).flatMap(({ ip }) => ip || []);
  if (ips.length === 0 && status.podIP) ips.push(status.podIP);
  if (ips.length === 0) return undefined;
  return { ips, hostname: spec.hostname ?? '', subdomain: spec.subdomain ?? '', ports: namedPorts(spec) };
}
