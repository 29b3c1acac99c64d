/** Translates a SandboxSpec into Docker's create options. Pure. */
import type { ContainerCreateOptions } from 'dockerode';
import type { PortMapping, SandboxSpec } from '../container-runtime.js';
import { labels, type Owner, sandboxLabels, sandboxNameOf } from './identity.js';
import { labelOptions } from './selinux.js';

/** Lower than any container's, so that the OOM killer picks a pod's containers before its sandbox. */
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

/** The node-specific inputs for creating a sandbox. */
export interface SandboxEnvironment {
  /** The pause image. */
  readonly image: string;
  /** The Docker network for pods that do not use the host network. */
  readonly network: string;
  /** The network mode of pods that use the host network. */
  readonly hostNetwork?: string | undefined;
  readonly oomScoreAdjMin: number;
  /** Set if the agent assigns the address and connects the sandbox itself. */
  readonly address?: string | undefined;
  readonly secondAddress?: string | undefined;
  /** The kernel supports IPv6. */
  readonly hasIpv6?: boolean;
}

/**
 * A new network namespace may inherit these settings from a host that has disabled IPv6, and the pod would then lose
 * its ::1.
 */
const IPV6_ON = { 'net.ipv6.conf.all.disable_ipv6': '0', 'net.ipv6.conf.default.disable_ipv6': '0' };

export function sandboxOptions(
  spec: SandboxSpec,
  owner: Owner,
  { image, network, hostNetwork = 'host', oomScoreAdjMin, address, secondAddress, hasIpv6 }: SandboxEnvironment,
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
    // Even in mode `none`, Docker would set up a network with a separate process, which takes half of a sandbox's start
    // time.
    ...(address && { NetworkDisabled: true }),
    HostConfig: {
      NetworkMode: spec.hostNetwork ? hostNetwork : address ? 'none' : network,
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
      SecurityOpt: ['no-new-privileges', ...labelOptions(spec.seLinux)],
      LogConfig: { Type: 'none', Config: {} },
    },
  };
}
