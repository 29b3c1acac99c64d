/** Translates a ContainerSpec into Docker's create options. Pure. */
import type { ContainerCreateOptions, HostConfig, MountSettings } from 'dockerode';
import type { Ulimit } from '../../../schemas/stacks/container-options.js';
import type { ContainerResources, ContainerSpec, Device, Mount, SeLinuxOptions } from '../container-runtime.js';
import { containerLabels, type Owner } from '../identity.js';
import { containerNameOf } from './names.js';
import { labelOf, labelOptions, relabelingBind } from './selinux.js';

/** The namespaces that a container shares with its pod's sandbox. */
export interface SandboxNamespaces {
  readonly id: string;
  /** 0 unless the sandbox is running. */
  readonly pid?: number;
  readonly hostNetwork: boolean;
  readonly hostPID: boolean;
  readonly hostIPC: boolean;
  readonly sharedPid: boolean;
  readonly runtimeHandler?: string | undefined;
  readonly seLinuxLevel?: string | undefined;
}

/**
 * Twice the kubelet's five files of 10 MB. Docker's JSON is larger than CRI text, and the files must outlast a restart
 * of the agent while a container writes 5 MB/s.
 */
export const LOG_FILES = 10;
const LOG_CONFIG = { Type: 'json-file', Config: { 'max-size': '10m', 'max-file': `${LOG_FILES}`, compress: 'false' } };
/**
 * `None` is left to Docker, which also defaults to private but would reject an explicit `rprivate` for parents of its
 * own data directory.
 */
const PROPAGATION = { None: undefined, HostToContainer: 'rslave', Bidirectional: 'rshared' } as const;

/** Includes the options added in API version 1.44, which the type definitions lack. */
interface BindOptions {
  readonly Propagation?: 'rslave' | 'rshared' | 'rprivate';
  readonly ReadOnlyNonRecursive?: boolean;
  readonly ReadOnlyForceRecursive?: boolean;
}

/** By default Docker also makes submounts read-only. */
function recursionOf({ recursiveReadOnly }: Mount): BindOptions {
  return recursiveReadOnly ? { ReadOnlyForceRecursive: true, Propagation: 'rprivate' } : { ReadOnlyNonRecursive: true };
}

/** Uses `Mounts`, which rejects a missing source. `Binds` would create a root-owned directory. */
function mountOf(mount: Mount): Omit<MountSettings, 'BindOptions'> & { readonly BindOptions?: BindOptions } {
  const propagation = PROPAGATION[mount.propagation ?? 'None'];
  const options: BindOptions = {
    ...(propagation && { Propagation: propagation }),
    ...(mount.readOnly && recursionOf(mount)),
  };
  return {
    Type: 'bind',
    Source: mount.hostPath,
    Target: mount.containerPath,
    ReadOnly: mount.readOnly,
    ...(Object.keys(options).length > 0 ? { BindOptions: options } : {}),
  };
}

/** An unconfined container relabels nothing: it can access any label, and its own would lock out all others. */
function mountOptions(mounts: readonly Mount[], label: SeLinuxOptions | undefined): Partial<HostConfig> {
  const binds = mounts.flatMap((mount) =>
    label && mount.relabel ? relabelingBind(mount, label, PROPAGATION[mount.propagation ?? 'None']) : [],
  );
  const plain = mounts.filter(({ relabel }) => !label || !relabel);
  return { Mounts: plain.map(mountOf) as MountSettings[], ...(binds.length > 0 && { Binds: binds }) };
}

const deviceOf = ({ hostPath, containerPath, permissions }: Device) => ({
  PathOnHost: hostPath,
  PathInContainer: containerPath,
  CgroupPermissions: permissions,
});

const ulimitOf = ([name, { soft, hard }]: [string, Ulimit]) => ({ Name: name, Soft: soft, Hard: hard });

function namespaceOptions(
  sandbox: SandboxNamespaces,
  target: string | undefined,
  isPodman?: boolean,
): Partial<HostConfig> {
  const joined = `container:${sandbox.id}`;
  const processes = target ? `container:${target}` : sandbox.sharedPid ? joined : undefined;
  return {
    NetworkMode: joined,
    IpcMode: sandbox.hostIPC ? 'host' : joined,
    ...(sandbox.hostPID ? { PidMode: 'host' } : processes ? { PidMode: processes } : {}),
    // Docker copies the hostname along with the network, and cannot join a UTS namespace.
    ...(sandbox.hostNetwork ? { UTSMode: 'host' } : isPodman ? { UTSMode: joined } : {}),
  };
}

/** The resource options, which can also be changed while a container runs. */
export function resourceOptions(resources: ContainerResources): Partial<HostConfig> {
  const { cpuShares, memoryBytes, cpuQuotaMicros, cpuPeriodMicros, pidsLimit } = resources;
  return {
    CpuShares: Math.max(2, cpuShares),
    ...(cpuQuotaMicros ? { CpuQuota: Math.max(1000, cpuQuotaMicros), CpuPeriod: cpuPeriodMicros ?? 100_000 } : {}),
    // Equal values disable swap, as in Kubernetes.
    ...(memoryBytes ? { Memory: memoryBytes, MemorySwap: memoryBytes } : {}),
    ...(pidsLimit ? { PidsLimit: pidsLimit } : {}),
  };
}

/** `seccompProfile` is a Localhost profile: its JSON text for Docker, and its path for Podman. */
function securityOptions(
  { security }: ContainerSpec,
  seccompProfile: string | undefined,
  label: SeLinuxOptions | undefined,
): Partial<HostConfig> {
  const options = labelOptions(label);
  if (security.noNewPrivileges) options.push('no-new-privileges');
  if (security.seccomp === 'unconfined' && !security.privileged) options.push('seccomp=unconfined');
  if (security.appArmorProfile !== undefined) options.push(`apparmor=${security.appArmorProfile}`);
  if (seccompProfile !== undefined) options.push(`seccomp=${seccompProfile}`);
  return {
    Privileged: security.privileged,
    CapAdd: [...security.capabilitiesAdd],
    CapDrop: [...security.capabilitiesDrop],
    ReadonlyRootfs: security.readOnlyRootFilesystem,
    SecurityOpt: options,
    ...(security.groups?.length ? { GroupAdd: security.groups.map(String) } : {}),
    ...(security.maskedPathsDefault ? {} : { MaskedPaths: [], ReadonlyPaths: [] }),
  };
}

/**
 * Docker sets HOSTNAME itself. `command` and `args` have Kubernetes' semantics because Docker drops the image's Cmd
 * when Entrypoint is set.
 */
export function containerOptions(
  spec: ContainerSpec,
  owner: Owner,
  sandbox: SandboxNamespaces,
  machine: {
    readonly oomScoreAdjMin: number;
    readonly seccompProfile?: string;
    readonly isPodman?: boolean;
    readonly openFiles?: Ulimit | undefined;
  },
): ContainerCreateOptions {
  const label = labelOf(spec.security, sandbox);
  const ulimits = machine.openFiles ? { nofile: machine.openFiles, ...spec.ulimits } : spec.ulimits;
  return {
    name: containerNameOf(spec),
    Image: spec.image,
    ...(spec.platform && { platform: spec.platform }),
    ...(spec.command?.length ? { Entrypoint: [...spec.command] } : {}),
    ...(spec.args?.length ? { Cmd: [...spec.args] } : {}),
    ...(spec.workingDir ? { WorkingDir: spec.workingDir } : {}),
    ...(spec.security.user !== undefined ? { User: spec.security.user } : {}),
    Env: spec.env.map(({ name, value }) => `${name}=${value}`),
    Labels: containerLabels(owner, sandbox.id, spec),
    Tty: spec.tty,
    OpenStdin: spec.stdin,
    StdinOnce: spec.stdinOnce,
    ...(spec.stopSignal === undefined ? {} : { StopSignal: spec.stopSignal }),
    Healthcheck: { Test: ['NONE'] }, // Kubernetes ignores it, and the agent runs it if the pod asks for it.
    HostConfig: {
      ...namespaceOptions(sandbox, spec.targetId, machine.isPodman),
      ...resourceOptions(spec.resources),
      OomScoreAdj: Math.max(machine.oomScoreAdjMin, spec.resources.oomScoreAdj),
      ...securityOptions(spec, machine.seccompProfile, label),
      ...(spec.cgroupParent ? { CgroupParent: spec.cgroupParent } : {}),
      ...(sandbox.runtimeHandler === undefined ? {} : { Runtime: sandbox.runtimeHandler }),
      ...(spec.devices?.length ? { Devices: spec.devices.map(deviceOf) } : {}),
      ...(spec.cdiDevices?.length ? { DeviceRequests: [{ Driver: 'cdi', DeviceIDs: [...spec.cdiDevices] }] } : {}),
      ...(spec.init === undefined ? {} : { Init: spec.init }),
      ...(ulimits ? { Ulimits: Object.entries(ulimits).map(ulimitOf) } : {}),
      ...mountOptions(spec.mounts, label),
      LogConfig: LOG_CONFIG,
    },
  };
}
