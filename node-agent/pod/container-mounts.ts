/** Builds a container's mounts: its volumes, the termination log, /etc/hosts and /etc/resolv.conf. */
import { posix } from 'node:path';
import type { Container, Pod, Volume } from '../../schemas/meta/object.js';
import type { Mount } from '../containers/container-runtime.js';
import { etcHosts } from '../network/etc-hosts.js';
import { dnsOf, resolvConf } from '../network/resolv-conf.js';
import { hasContent } from '../volumes/volume-content.js';
import type { StartRequest } from './container-starter.js';
import { ContainerConfigError } from './environment.js';
import { expand } from '../../schemas/kinds/pod/expansion.js';
import { nameAndDomainOf } from './pod-hostname.js';
import type { PodServices } from './pod-services.js';
import { volumeRelabelOf } from './selinux-labels.js';
import { agentLimits } from '../agent-limits.js';
import { SizeBudget } from '../size-budget.js';

type VolumeMount = NonNullable<Container['volumeMounts']>[number];
type LookUp = (name: string) => string | undefined;

export const terminationFile = (container: string, attempt: number): string =>
  `termination-log-${container}-${attempt}`;

export const isReadOnlyClaim = ({ persistentVolumeClaim }: Volume): boolean => persistentVolumeClaim?.readOnly ?? false;

/**
 * Whether a volume is read-only regardless of the mount's setting. The agent writes some volumes as root and would
 * follow symlinks that a container left in them.
 */
function isReadOnly({ spec }: Pod, name: string): boolean {
  const volume = spec.volumes?.find((candidate) => candidate.name === name);
  return volume !== undefined && (hasContent(volume) || volume.image !== undefined || isReadOnlyClaim(volume));
}

/**
 * Returns the volume mounts and the mounts of the pod's generated files. Throws ContainerConfigError or VolumeError.
 */
export async function buildMounts(
  services: PodServices,
  order: StartRequest,
  environment: ReadonlyMap<string, string>,
): Promise<Mount[]> {
  const { pod, container, attempt, volumePaths } = order;
  const { hasSeLinux } = services.machine;
  const mounts: Mount[] = [];
  const budget = new SizeBudget(agentLimits.shortExpandedBytesMax, 'subPathExpr', ContainerConfigError);
  for (const mount of container.volumeMounts ?? []) {
    const path = volumePaths.get(mount.name);
    if (path === undefined)
      throw new ContainerConfigError(`cannot find volume "${mount.name}" to mount into container "${container.name}"`);
    const subPath = subPathOf(mount, (name) => budget.count(environment.get(name)));
    const relabel = hasSeLinux && (await volumeRelabelOf(services.config, pod, container, mount.name));
    mounts.push({
      hostPath: subPath ? await services.volumes.subPath(pod, mount.name, subPath) : path,
      containerPath: mount.mountPath.startsWith('/') ? mount.mountPath : posix.resolve('/', mount.mountPath),
      readOnly: mount.readOnly || isReadOnly(pod, mount.name),
      ...(isRecursiveReadOnly(mount, services.machine.hasRecursiveReadOnly) ? { recursiveReadOnly: true } : {}),
      ...(mount.mountPropagation ? { propagation: mount.mountPropagation as Mount['propagation'] } : {}),
      ...(relabel && { relabel }),
    });
  }
  const taken = new Set(mounts.map((mount) => mount.containerPath));
  const message = container.terminationMessagePath ?? '/dev/termination-log';
  if (message && !taken.has(message)) {
    const hostPath = await services.volumes.writeFile(
      pod.metadata.uid,
      terminationFile(container.name, attempt),
      '',
      0o666,
    );
    mounts.push({ hostPath, containerPath: message, readOnly: false, ...(hasSeLinux && { relabel: 'private' }) });
  }
  // Shared, as in Docker, because these are also mounted in containers with another level.
  const shared = hasSeLinux && ({ relabel: 'shared' } as const);
  for (const [containerPath, hostPath] of await writeNetworkFiles(services, order)) {
    if (!taken.has(containerPath)) mounts.push({ hostPath, containerPath, readOnly: false, ...shared });
  }
  return mounts;
}

/**
 * Whether submounts are read-only too. Throws ContainerConfigError if that is required but the runtime cannot do it.
 */
function isRecursiveReadOnly(
  { name, recursiveReadOnly: wanted = 'Disabled' }: VolumeMount,
  isSupported: boolean,
): boolean {
  if (isSupported || wanted !== 'Enabled') return isSupported && wanted !== 'Disabled';
  const reason = 'requested recursive read-only mode, but it is not supported by the runtime';
  throw new ContainerConfigError(`failed to resolve recursive read-only mode: volume "${name}" ${reason}`);
}

/** Validates the path again: the API server has validated `subPathExpr`, but not the result of expanding it. */
function subPathOf({ subPath = '', subPathExpr }: VolumeMount, lookUp: LookUp): string {
  const path = subPathExpr ? expandSubPath(subPathExpr, lookUp) : subPath;
  if (path.startsWith('/')) throw new ContainerConfigError(`error SubPath \`${path}\` must not be an absolute path`);
  if (path.split('/').includes('..'))
    throw new ContainerConfigError(`unable to provision SubPath \`${path}\`: must not contain '..'`);
  return path;
}

function expandSubPath(text: string, lookUp: LookUp): string {
  const missing = new Set<string>();
  const path = expand(text, (name) => {
    const value = lookUp(name);
    if (!value) missing.add(name); // An empty value would mount the whole volume.
    return value;
  });
  if (missing.size > 0) throw new ContainerConfigError(`missing value for ${[...missing].sort().join(', ')}`);
  return path;
}

/**
 * Writes the pod's /etc/hosts and /etc/resolv.conf. A host-network pod gets the host's entries plus its own
 * `hostAliases`.
 */
async function writeNetworkFiles(services: PodServices, { pod, sandbox }: StartRequest): Promise<[string, string][]> {
  const { volumes } = services;
  const { uid } = pod.metadata;
  const files: [string, string][] = [];
  const hostFile = pod.spec.hostNetwork ? await volumes.hostNames() : undefined;
  const hosts = etcHosts(pod, sandbox.ips, nameAndDomainOf(pod, services.clusterDomain), hostFile);
  files.push(['/etc/hosts', await volumes.writeFile(uid, 'etc-hosts', hosts, 0o644)]);
  const dns = dnsOf(pod, await volumes.hostDns(), services.clusterDns);
  files.push(['/etc/resolv.conf', await volumes.writeFile(uid, 'resolv.conf', resolvConf(dns), 0o644)]);
  return files;
}
