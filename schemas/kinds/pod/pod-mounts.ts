/** Validation of `volumeMounts` and `volumeDevices`. */
import type { IContainer, IVolumeDevice, IVolumeMount } from '../../api/core-v1.js';
import { forbidden, invalid, notFound, notSupported, required } from '../../meta/field-errors.js';
import type { Input } from '../input.js';
import { checkDescendingPath, type Errors, type PodScope } from './pod-field-rules.js';
import type { Path } from './pod-path.js';

const PROPAGATIONS: readonly string[] = ['Bidirectional', 'HostToContainer', 'None'];

function checkPropagation(errors: Errors, list: Path, mount: Input<IVolumeMount>, container: Input<IContainer>): void {
  const path = list.child('mountPropagation');
  if (!PROPAGATIONS.includes(mount.mountPropagation ?? '')) {
    errors.push(notSupported(path, mount.mountPropagation, PROPAGATIONS));
  }
  if (mount.mountPropagation === 'Bidirectional' && container.securityContext?.privileged !== true) {
    errors.push(forbidden(path, 'Bidirectional mount propagation is available only to privileged containers'));
  }
}

function checkRecursiveReadOnly(errors: Errors, list: Path, mount: Input<IVolumeMount>): void {
  const path = list.child('recursiveReadOnly');
  const mode = mount.recursiveReadOnly;
  if (mode === 'Disabled') return;
  if (mode !== 'Enabled' && mode !== 'IfPossible') {
    errors.push(notSupported(path, mode, ['Disabled', 'Enabled', 'IfPossible']));
    return;
  }
  if (!mount.readOnly) errors.push(forbidden(path, 'may only be specified when readOnly is true'));
  if (mount.mountPropagation !== undefined && mount.mountPropagation !== 'None') {
    errors.push(forbidden(path, 'may only be specified when mountPropagation is None or not specified'));
  }
}

function checkSubPaths(errors: Errors, list: Path, item: Path, mount: Input<IVolumeMount>): void {
  const { subPath, subPathExpr } = mount;
  if (subPath) checkDescendingPath(errors, list, 'subPath', subPath);
  if (!subPathExpr) return;
  if (subPath) {
    errors.push(invalid(item.child('subPathExpr'), subPathExpr, 'subPathExpr and subPath are mutually exclusive'));
  }
  checkDescendingPath(errors, list, 'subPathExpr', subPathExpr);
}

function isRepeated(mounts: readonly Input<IVolumeMount>[], i: number): boolean {
  const { mountPath = '' } = mounts[i]!;
  for (let j = 0; j < i; j++) if ((mounts[j]!.mountPath ?? '') === mountPath) return true;
  return false;
}

/** If several have the same name, only the last one counts. */
const pathsByName = (
  list: readonly (Input<IVolumeMount> & Input<IVolumeDevice>)[],
  field: 'devicePath' | 'mountPath',
): ReadonlyMap<string, string> => new Map(list.map((item) => [item.name ?? '', item[field] ?? '']));

function checkAgainstDevices(
  errors: Errors,
  item: Path,
  mount: Input<IVolumeMount>,
  devices: readonly Input<IVolumeDevice>[],
): void {
  const { name = '', mountPath = '' } = mount;
  const paths = pathsByName(devices, 'devicePath');
  if (paths.has(name)) errors.push(invalid(item.child('name'), name, 'must not already exist in volumeDevices'));
  if ([...paths.values()].includes(mountPath)) {
    errors.push(invalid(item.child('mountPath'), mountPath, 'must not already exist as a path in volumeDevices'));
  }
}

/** Fast path for the common case: the volume exists, the mount path is unique, and no options are set. */
function isOrdinary(mounts: readonly Input<IVolumeMount>[], i: number, scope: PodScope): boolean {
  const mount = mounts[i]!;
  if (!mount.mountPath || !scope.volumes.has(mount.name ?? '') || (i > 0 && isRepeated(mounts, i))) return false;
  return !mount.subPath && !mount.subPathExpr && !mount.mountPropagation && mount.recursiveReadOnly === undefined;
}

export function checkVolumeMounts(errors: Errors, container: Path, owner: Input<IContainer>, scope: PodScope): void {
  const mounts = owner.volumeMounts ?? [];
  for (let i = 0; i < mounts.length; i++) {
    if (!owner.volumeDevices && isOrdinary(mounts, i, scope)) continue;
    const mount = mounts[i]!;
    const item = () => container.child('volumeMounts').index(i);
    if (!mount.name) errors.push(required(item().child('name')));
    if (!scope.volumes.has(mount.name ?? '')) errors.push(notFound(item().child('name'), mount.name ?? ''));
    if (!mount.mountPath) errors.push(required(item().child('mountPath')));
    if (i > 0 && isRepeated(mounts, i)) {
      errors.push(invalid(item().child('mountPath'), mount.mountPath ?? '', 'must be unique'));
    }
    if (owner.volumeDevices) checkAgainstDevices(errors, item(), mount, owner.volumeDevices);
    const list = () => container.child('volumeMounts'); // Kubernetes leaves the index out of the paths below.
    if (mount.subPath || mount.subPathExpr) checkSubPaths(errors, list(), item(), mount);
    if (mount.mountPropagation !== undefined) checkPropagation(errors, list(), mount, owner);
    if (mount.recursiveReadOnly !== undefined) checkRecursiveReadOnly(errors, list(), mount);
  }
}

function checkDevicePath(errors: Errors, path: Path, device: Input<IVolumeDevice>, seen: Set<string>): void {
  const { devicePath = '' } = device;
  if (!devicePath) errors.push(required(path.child('devicePath')));
  if (seen.has(devicePath)) errors.push(invalid(path.child('devicePath'), devicePath, 'must be unique'));
  if (devicePath.split('/').includes('..')) {
    errors.push(invalid(path.child('devicePath'), devicePath, "can not contain backsteps ('..')"));
  } else {
    seen.add(devicePath);
  }
}

export function checkVolumeDevices(errors: Errors, container: Path, owner: Input<IContainer>, scope: PodScope): void {
  const names = new Set<string>();
  const paths = new Set<string>();
  const mounts = pathsByName(owner.volumeMounts ?? [], 'mountPath');
  owner.volumeDevices?.forEach((device, i) => {
    const path = container.child('volumeDevices').index(i);
    const name: string = device.name ?? '';
    const volume = scope.volumes.get(name);
    if (!name) errors.push(required(path.child('name')));
    if (names.has(name)) errors.push(invalid(path.child('name'), name, 'must be unique'));
    if (volume && !volume.persistentVolumeClaim && !volume.ephemeral) {
      const reason = 'can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode';
      errors.push(invalid(path.child('name'), name, reason));
    }
    if (!volume) errors.push(notFound(path.child('name'), name));
    checkDevicePath(errors, path, device, paths);
    if (mounts.has(name)) errors.push(invalid(path.child('name'), name, 'must not already exist in volumeMounts'));
    const { devicePath = '' } = device;
    if ([...mounts.values()].includes(devicePath)) {
      errors.push(invalid(path.child('devicePath'), devicePath, 'must not already exist as a path in volumeMounts'));
    }
    if (name) names.add(name);
  });
}
