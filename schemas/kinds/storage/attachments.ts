/** The names by which Kubernetes identifies a volume's attachment to a node. */
import { createHash } from 'node:crypto';
import type { PersistentVolume } from '../../meta/object.js';

export const ATTACHMENTS = 'volumeattachments.storage.k8s.io';
export const DRIVERS = 'csidrivers.storage.k8s.io';

type CsiSource = NonNullable<PersistentVolume['spec']['csi']>;

/** The name of the VolumeAttachment. CSI sidecars compute the same name. */
export const attachmentName = ({ volumeHandle, driver }: CsiSource, node: string): string =>
  `csi-${createHash('sha256').update(`${volumeHandle}${driver}${node}`).digest('hex')}`;

/** The volume's name in a Node's `status.volumesInUse`. */
export const volumeInUse = (driver: string, handle: string): string => `kubernetes.io/csi/${driver}^${handle}`;
