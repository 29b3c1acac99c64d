/** Decides whose disk a bind mount means: the client's, one node's, or that of any node. */
import { posix } from 'node:path';
import type { KeyPath, LoadedProject, Mount, Service } from '../project.js';
import type { ClusterFacts } from './conversion.js';
import { storeFiles } from './file-objects.js';
import { hashOf } from '../../schemas/stacks/object-names.js';
import type { MountOptions, PlannedMount } from './planned-mount.js';
import { isGlobal } from './run-mode.js';
import type { ServiceScope } from './scope.js';

const RUNTIME_SOCKET = /\/(docker|podman|containerd)\.sock(\.raw)?$/;
/** Paths that serve the same purpose on every node. */
const ON_EVERY_NODE =
  /^\/(etc\/(localtime|timezone|ssl\/certs)|usr\/share\/zoneinfo|(usr\/)?lib\/modules|sys\/fs\/cgroup|dev\/(null|u?random|shm|net\/tun|fuse))(\/|$)/;

const isBelow = (directory: string, path: string): boolean => `${path}/`.startsWith(`${directory}/`);

/** Includes the directories next to the project, which `../` reaches. */
function isProjectPath({ directory }: LoadedProject, path: string): boolean {
  const parent = posix.dirname(directory);
  return isBelow(parent === '/' ? directory : parent, path);
}

/** Whether the file decides where the service runs, as Swarm files do. */
export const isPlaced = (service: Service): boolean =>
  isGlobal(service) || Boolean(service.deploy?.placement?.constraints?.length);

const isLocal = ({ localNode, chosenNode = localNode }: ClusterFacts): boolean =>
  localNode !== undefined && chosenNode === localNode;

/** Whether a bind mount is uploaded if it is small enough. */
export function wantsUpload(loaded: LoadedProject, cluster: ClusterFacts | undefined, service: Service, mount: Mount) {
  if (!cluster || !mount.read_only || !isProjectPath(loaded, mount.source ?? '')) return false;
  return !isLocal(cluster) || (isPlaced(service) && cluster.nodeCount > 1);
}

/** Mounts a path of a node, and pins the service to that node if it matters which. */
export function planHostPath(scope: ServiceScope, source: string, path: KeyPath): PlannedMount | undefined {
  const { loaded, service, notices } = scope;
  const { cluster } = scope.facts;
  if (RUNTIME_SOCKET.test(source)) return notices.refuse('docker-socket', path);
  if (!source.startsWith('/')) return notices.refuse('invalid-value', path, `${source} is not an absolute Linux path`);
  // Without a type, a missing directory is created, and the template does not depend on what exists.
  const mount = { path, volume: { hostPath: { path: posix.resolve(source) } } };
  const isOwn = isProjectPath(loaded, source);
  if (!cluster || (!isOwn && (ON_EVERY_NODE.test(source) || isPlaced(service)))) return mount;
  const node = cluster.chosenNode ?? cluster.localNode;
  if (node === undefined) return notices.refuse('bind-needs-node', path, source);
  if (isOwn && !isLocal(cluster)) notices.warn('node-path', path, source);
  return { ...mount, node };
}

function optionsOf({ service, notices }: ServiceScope, mount: Mount, path: KeyPath): MountOptions {
  const { propagation = '', recursive } = (mount.bind ?? {}) as { propagation?: string; recursive?: string };
  const isShared = propagation.endsWith('shared');
  if (isShared && !service.privileged)
    notices.warn('mount-option', path, `${propagation}, which needs privileged: true,`);
  if (recursive === 'disabled') notices.refuse('restriction', path, 'recursive: disabled');
  if (isShared || propagation.endsWith('slave'))
    return { mountPropagation: isShared && service.privileged ? 'Bidirectional' : 'HostToContainer' };
  if (!mount.read_only || recursive === 'writable') return {};
  return { recursiveReadOnly: recursive === 'readonly' ? 'Enabled' : 'IfPossible' };
}

export function planBind(scope: ServiceScope, mount: Mount, path: KeyPath): PlannedMount | undefined {
  const { loaded, service, facts, notices } = scope;
  const { source = '' } = mount;
  const file = facts.files?.get(source);
  if (file?.contents && wantsUpload(loaded, facts.cluster, service, mount)) {
    // A Secret, because mounted files often hold keys and passwords.
    const name = `files.${scope.objectName}.${hashOf(mount.target)}`;
    return storeFiles(scope, { kind: 'Secret', name }, file.contents, path);
  }
  const planned = planHostPath(scope, source, path);
  const mustExist = !mount.bind || mount.bind.create_host_path === false;
  if (mustExist && !file && planned?.node !== undefined && planned.node === facts.cluster?.localNode)
    return notices.refuse('file-missing', path, source);
  return planned && { ...planned, options: optionsOf(scope, mount, path) };
}
