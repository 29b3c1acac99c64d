/** SandboxSpec → what Docker's create takes: pure. */
import type { ContainerCreateOptions } from 'dockerode';
import type { PortMapping, SandboxSpec } from '../container-runtime.js';
import { labels, type Owner, sandboxLabels, sandboxNameOf } from './identity.js';

/** Below every container of a pod, so that memory pressure takes the pod's containers first. */
const OOM_SCORE_ADJ = -998;

const portKey = ({ containerPort, protocol }: PortMapping) => `${containerPort}/${protocol.toLowerCase()}`;

function portOptions(ports: readonly PortMapping[]) {
  const bindings: Record<string, { HostIp?: string; HostPort: string }[]> = {};
  for (const port of ports) {
    const list = (bindings[portKey(port)] ??= []);
    list.push({ ...(port.hostIP ? { HostIp: port.hostIP } : {}), HostPort: String(port.hostPort) });
  }
  return { exposed: Object.fromEntries(Object.keys(bindings).map((key) => [key, {}])), bindings };
}

function dnsOptions(dns: SandboxSpec['dns']) {
  if (!dns) return {};
  return { Dns: [...dns.servers], DnsSearch: [...dns.searches], DnsOptions: [...dns.options] };
}

/** What the machine offers to sandboxes. */
export interface SandboxSurroundings {
  /** Holds the waiting process. */
  readonly image: string;
  /** The Docker network of pods that don't use the host's. */
  readonly network: string;
  readonly oomScoreAdjMin: number;
  /** Given to it by the agent, which joins it to the network itself. */
  readonly address?: string | undefined;
  readonly secondAddress?: string | undefined;
  /** The machine knows IPv6. */
  readonly hasIpv6?: boolean;
}

/** A new network may take these over from a machine that has switched IPv6 off, and the pod's own ::1 would go with them. */
const IPV6_ON = { 'net.ipv6.conf.all.disable_ipv6': '0', 'net.ipv6.conf.default.disable_ipv6': '0' };

export function sandboxOptions(
  spec: SandboxSpec,
  owner: Owner,
  { image, network, oomScoreAdjMin, address, secondAddress, hasIpv6 }: SandboxSurroundings,
): ContainerCreateOptions {
  const ports = portOptions(spec.hostNetwork || address ? [] : spec.ports);
  return {
    name: sandboxNameOf(spec),
    Image: image,
    Entrypoint: ['/pause'],
    Labels: {
      ...sandboxLabels(owner, spec),
      ...(address && { [labels.address]: address }),
      ...(secondAddress && { [labels.secondAddress]: secondAddress }),
      ...(address && spec.ports.length > 0 && { [labels.ports]: JSON.stringify(spec.ports) }),
    },
    ...(spec.hostNetwork ? {} : { Hostname: spec.hostname }),
    ExposedPorts: ports.exposed,
    // Also with the mode `none` Docker would set up a network, by a process of its own that takes half of a sandbox's start.
    ...(address && { NetworkDisabled: true }),
    HostConfig: {
      NetworkMode: spec.hostNetwork ? 'host' : address ? 'none' : network,
      ...(spec.hostNetwork ? { UTSMode: 'host' } : {}),
      IpcMode: spec.hostIPC ? 'host' : 'shareable',
      ...(spec.hostPID ? { PidMode: 'host' } : {}),
      PortBindings: ports.bindings,
      ...(spec.hostNetwork ? {} : dnsOptions(spec.dns)),
      Sysctls: { ...(address && hasIpv6 && IPV6_ON), ...spec.sysctls },
      ...(spec.cgroupParent ? { CgroupParent: spec.cgroupParent } : {}),
      OomScoreAdj: Math.max(oomScoreAdjMin, OOM_SCORE_ADJ),
      CpuShares: 2,
      CapDrop: ['ALL'],
      ReadonlyRootfs: true,
      SecurityOpt: ['no-new-privileges'],
      LogConfig: { Type: 'none', Config: {} },
    },
  };
}
