/** Translates between the port's sandboxes and CRI's. Pure. */
import type { PortMapping, Sandbox, SandboxSpec } from '../containers/container-runtime.js';
import { labels, type Owner, podOf, sandboxLabels } from '../containers/identity.js';
import type { NetworkNamespace } from '../containers/pod-interfaces.js';
import { joinLabels, splitLabels } from './long-labels.js';
import { msOf, namespaceMode, profileType, SANDBOX_READY, type SandboxConfig, type SandboxStatus } from './messages.js';
import { parseInfo } from './runtime-facts.js';
import { IDS_PER_POD } from './user-ids.js';

/** CRI wants a sandbox's configuration again for each container, also from an agent that did not create it. */
const CONFIG_ANNOTATION = 'io.troupe.sandbox-config';
const PROTOCOLS = { TCP: 0, UDP: 1, SCTP: 2 } as const;
/** The user of Kubernetes' pause image. */
const PAUSE_USER = { value: 65_535 };

export interface SandboxEnvironment {
  readonly logDirectory: string;
  /** One per IP family. Empty if the agent does not assign them, in which case the CNI plug-in gets the host ports too. */
  readonly addresses: readonly string[];
  /** The first of the machine's IDs that the pod's user namespace maps. */
  readonly firstUserId: number | undefined;
}

function namespacesOf(spec: SandboxSpec, firstUserId: number | undefined) {
  const { node, pod, container } = namespaceMode;
  const ids = [{ hostId: firstUserId, containerId: 0, length: IDS_PER_POD }];
  return {
    network: spec.hostNetwork ? node : pod,
    pid: spec.hostPID ? node : spec.shareProcessNamespace ? pod : container,
    ipc: spec.hostIPC ? node : pod,
    ...(firstUserId !== undefined && { users: { mode: pod, uids: ids, gids: ids } }),
  };
}

const portMappingOf = ({ protocol, hostIP, relaysLoopback: _relays, ...ports }: PortMapping) => ({
  ...ports,
  protocol: PROTOCOLS[protocol],
  hostIp: hostIP,
});

export function sandboxConfigOf(
  spec: SandboxSpec,
  owner: Owner,
  { logDirectory, addresses, firstUserId }: SandboxEnvironment,
): SandboxConfig {
  const [address, secondAddress] = addresses;
  const config: SandboxConfig = {
    metadata: { ...spec.pod, attempt: spec.attempt },
    hostname: spec.hostNetwork ? '' : spec.hostname,
    logDirectory,
    dns: spec.dns,
    portMappings: address ? [] : spec.ports.map(portMappingOf),
    linux: {
      cgroupParent: spec.cgroupParent,
      sysctls: spec.sysctls,
      security: {
        namespaces: namespacesOf(spec, firstUserId),
        seLinux: spec.seLinux && { ...spec.seLinux },
        runAsUser: PAUSE_USER,
        runAsGroup: PAUSE_USER,
        readonlyRootfs: true,
        privileged: spec.privileged,
        seccomp: { type: profileType.runtimeDefault },
      },
    },
  };
  const own = splitLabels({
    ...sandboxLabels(owner, spec),
    ...(address && { [labels.address]: address }),
    ...(secondAddress && { [labels.secondAddress]: secondAddress }),
    ...(!spec.hostNetwork && spec.ports.length > 0 && { [labels.ports]: JSON.stringify(spec.ports) }),
  });
  const annotations = { ...spec.cniAnnotations, ...own.annotations, [CONFIG_ANNOTATION]: JSON.stringify(config) };
  return { ...config, ...own, annotations };
}

/** What the driver remembers about a sandbox. */
export interface KnownSandbox {
  readonly sandbox: Sandbox;
  readonly config: SandboxConfig;
  /** Set if the agent assigned it. */
  readonly address: string | undefined;
  /** The host ports that the agent forwards. */
  readonly ports: readonly PortMapping[] | undefined;
  /** Its network exists until it is stopped, even if its process has died. */
  readonly hasNetwork: boolean;
  readonly namespace: NetworkNamespace | undefined;
}

/** The part of a sandbox's verbose status that containerd and CRI-O share. */
interface SandboxInfo {
  readonly pid: number;
  readonly runtimeSpec: {
    readonly linux?: { readonly namespaces?: readonly { readonly type?: string; readonly path?: string }[] };
  } | null;
}

/** CRI-O starts no process for a sandbox unless its containers share their PID namespace. */
function networkNamespaceOf(info: string | undefined): NetworkNamespace | undefined {
  const { pid, runtimeSpec } = parseInfo<SandboxInfo>(info);
  return pid || runtimeSpec?.linux?.namespaces?.find(({ type }) => type === 'network')?.path || undefined;
}

export function knownSandboxOf(status: SandboxStatus, info: string | undefined): KnownSandbox {
  const { id = '', state = SANDBOX_READY, annotations = {}, network } = status;
  const known = joinLabels(status);
  const own = [known[labels.address], known[labels.secondAddress]];
  const reported = [network?.ip, ...(network?.additionalIps ?? []).map(({ ip }) => ip)];
  const config: SandboxConfig = { ...parseInfo<SandboxConfig>(annotations[CONFIG_ANNOTATION]), labels: status.labels };
  const ports = known[labels.ports];
  const sandbox: Sandbox = {
    id,
    pod: podOf(known),
    attempt: Number(known[labels.attempt] ?? 0),
    running: state === SANDBOX_READY,
    ips: isOnHostNetwork(config) ? [] : (own[0] ? own : reported).flatMap((ip) => ip || []),
    createdAtMs: msOf(status.createdAtNs) ?? 0,
    ...(known[labels.runtimeHandler] ? { runtimeHandler: known[labels.runtimeHandler] } : {}),
    labels: known,
  };
  const namespace = networkNamespaceOf(info);
  return {
    sandbox,
    config,
    address: own[0],
    ports: ports && JSON.parse(ports),
    hasNetwork: Boolean(network?.ip),
    namespace,
  };
}

export const isOnHostNetwork = ({ linux }: SandboxConfig): boolean =>
  linux?.security?.namespaces?.network === namespaceMode.node;

export const firstUserIdOf = ({ linux }: SandboxConfig): number | undefined =>
  linux?.security?.namespaces?.users?.uids?.[0]?.hostId;
