/** Converts `docker info` to RuntimeInfo. Pure, so that both cgroup drivers can be tested with recorded responses. */
import type { RuntimeInfo } from '../container-runtime.js';
import { findUnenforcedLimits, type LimitSupport } from './unenforced-limits.js';

/** The fields of `docker info` that are used. */
export interface DockerInfo extends LimitSupport {
  /** Added by Troupe. */
  readonly isPodman?: boolean;
  readonly ServerVersion: string;
  readonly OSType: string;
  readonly OperatingSystem: string;
  readonly KernelVersion: string;
  readonly Architecture: string;
  readonly NCPU: number;
  readonly MemTotal: number;
  readonly CgroupDriver: string;
  readonly CgroupVersion?: string;
  readonly SecurityOptions?: readonly string[];
  /** The host name of the machine that the engine runs on. */
  readonly Name?: string;
  readonly DockerRootDir?: string;
  readonly DriverStatus?: readonly (readonly [name: string, value: string])[];
  readonly Containerd?: { readonly Address?: string };
}

/** Identifies a machine by its host name and kernel release. */
export interface HostName {
  readonly name: string;
  readonly kernel: string;
}

const ARCHITECTURES: Readonly<Record<string, string>> = { x86_64: 'amd64', aarch64: 'arm64', armv7l: 'arm' };

/** Whether the kernel supports recursive read-only mounts (Linux 5.12 and later). */
function supportsRecursiveReadOnly(kernel: string): boolean {
  const [major = 0, minor = 0] = kernel.split('.').map(Number);
  return major > 5 || (major === 5 && minor >= 12);
}

/** The paths of a containerd that runs as a separate service. */
const CONTAINERD = { address: '/run/containerd/containerd.sock', folder: '/var/lib/containerd' };

/** The engine may run on another machine, as with Docker Desktop. */
const isLocal = (info: DockerInfo, here: HostName | undefined): boolean =>
  info.Name === here?.name && info.KernelVersion === here?.kernel;

/**
 * Returns the directory in which the engine has a subdirectory per container, or undefined if it is on another machine.
 * Podman's files have another layout and format.
 */
export const logDirectoryOf = (info: DockerInfo, here: HostName): string | undefined =>
  isLocal(info, here) && info.DockerRootDir && !info.isPodman ? `${info.DockerRootDir}/containers` : undefined;

function imageDirectoryOf(info: DockerInfo, here: HostName | undefined): string | undefined {
  if (!isLocal(info, here)) return undefined;
  const isContainerds = info.DriverStatus?.some(([, value]) => value.startsWith('io.containerd.snapshotter'));
  return isContainerds && info.Containerd?.Address === CONTAINERD.address ? CONTAINERD.folder : info.DockerRootDir;
}

/** The architecture uses Go's spelling (`amd64`), which is what nodes report. */
export function runtimeInfo(info: DockerInfo, here?: HostName): RuntimeInfo {
  const imageDirectory = imageDirectoryOf(info, here);
  const has = (name: string) => info.SecurityOptions?.some((option) => option.includes(`name=${name}`)) ?? false;
  const unenforcedLimits = findUnenforcedLimits(info, has('rootless'));
  return {
    name: info.isPodman ? 'podman' : 'docker',
    version: info.ServerVersion,
    operatingSystem: info.OSType,
    osImage: info.OperatingSystem,
    kernelVersion: info.KernelVersion,
    architecture: ARCHITECTURES[info.Architecture] ?? info.Architecture,
    cpuCores: info.NCPU,
    memoryBytes: info.MemTotal,
    cgroupDriver: info.CgroupDriver === 'systemd' || info.CgroupDriver === 'cgroupfs' ? info.CgroupDriver : 'none',
    cgroupVersion: info.CgroupVersion === '2' ? 2 : 1,
    hasRecursiveReadOnly:
      Number.parseInt(info.ServerVersion, 10) >= 25 && supportsRecursiveReadOnly(info.KernelVersion),
    hasAppArmor: has('apparmor'),
    ...(has('selinux') && { hasSeLinux: true }),
    ...(unenforcedLimits.length > 0 && { unenforcedLimits }),
    ...(imageDirectory === undefined ? {} : { imageDirectory }),
  };
}
