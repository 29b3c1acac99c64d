/** The built-in provisioner: its volumes are folders on the nodes' disks. It has a StorageClass from the first start, which is the default one. */
import type { VolumeDirectory } from '../../messages/node-link.js';
import type { PersistentVolume } from '../../meta/object.js';
import { PROVISIONED_BY } from './volume-annotations.js';
import { DEFAULT_MARK } from './storage-class.js';

export const FOLDER_PROVISIONER = 'troupe.dev/folder';

/** On a volume: the names of the nodes that may have its folder, by commas. */
export const FOLDER_NODES = 'volume.troupe.dev/nodes';

/** On a simulated node that is there only while the machine has no container runtime: what the machine's own node will be called. */
export const STANDS_IN_FOR = 'node.troupe.dev/stands-in-for';

/** Where the folders of simulated nodes seem to be. The machine that such a node stood in for makes a real one when it gets the volume. */
export const SIMULATED_FOLDERS = '/simulated/claimed-volumes';

/** Keeps a volume until its folder is deleted, or left to whoever chose to retain it. */
export const FOLDER_FINALIZER = 'volume.troupe.dev/folder';

export const folderClass = (isDefault: boolean) => ({
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: 'standard', ...(isDefault && { annotations: { [DEFAULT_MARK]: 'true' } }) },
  provisioner: FOLDER_PROVISIONER,
  reclaimPolicy: 'Delete',
  volumeBindingMode: 'WaitForFirstConsumer',
});

/** That of a volume which the provisioner made, and the nodes that may have it; undefined for other volumes. */
export function folderOfVolume({
  metadata,
  spec,
}: PersistentVolume): (VolumeDirectory & { nodes: string[] }) | undefined {
  const { [PROVISIONED_BY]: provisioner, [FOLDER_NODES]: nodes } = metadata.annotations ?? {};
  if (provisioner !== FOLDER_PROVISIONER || !nodes) return undefined;
  const { namespace = '', name: claim = '' } = spec.claimRef ?? {};
  return { volume: metadata.name, namespace, claim, nodes: nodes.split(',') };
}
