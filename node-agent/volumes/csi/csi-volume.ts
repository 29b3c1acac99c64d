/** Describes a pod's volume in the terms of its CSI driver. Pure. */
import { createHash } from 'node:crypto';
import type { CsiDriverSpec, CsiVolumeInfo } from '../../../schemas/messages/csi-volumes.js';
import type { PersistentVolume, Pod, Volume } from '../../../schemas/meta/object.js';
import { valueOf } from '../../../schemas/meta/quantity.js';
import { nodeCapabilities } from './csi-messages.js';

export interface CsiVolume {
  /** The name of the PersistentVolume, or of the pod's volume for an inline volume. */
  readonly name: string;
  readonly driver: string;
  readonly handle: string;
  /** An inline ephemeral volume, which lives as long as the pod. */
  readonly isInline: boolean;
  readonly isBlock: boolean;
  readonly isReadOnly: boolean;
  readonly fsType: string;
  readonly accessModes: readonly string[];
  readonly mountOptions: readonly string[];
  readonly attributes: Readonly<Record<string, string>>;
  readonly bytes: number;
}

/** Derives a handle as the kubelet does, since an inline volume has none. */
const inlineHandle = (podUid: string, volume: string): string =>
  `csi-${createHash('sha256').update(`${podUid}${volume}`).digest('hex')}`;

export function inlineVolume(
  { metadata }: Pod,
  { name, csi }: Volume & { csi: NonNullable<Volume['csi']> },
): CsiVolume {
  return {
    name,
    driver: csi.driver,
    handle: inlineHandle(metadata.uid, name),
    isInline: true,
    isBlock: false,
    isReadOnly: csi.readOnly ?? false,
    fsType: csi.fsType ?? '',
    accessModes: ['ReadWriteOnce'],
    mountOptions: [],
    attributes: csi.volumeAttributes ?? {},
    bytes: 0,
  };
}

/**
 * Returns undefined for a non-CSI volume. `isReadOnly` comes from the pod's claim reference; the PersistentVolume's own
 * flag applies only to attaching.
 */
export function persistentVolume({ metadata, spec }: PersistentVolume, isReadOnly: boolean): CsiVolume | undefined {
  const { csi, accessModes = [], mountOptions = [], volumeMode, capacity } = spec;
  if (!csi) return undefined;
  return {
    name: metadata.name,
    driver: csi.driver,
    handle: csi.volumeHandle,
    isInline: false,
    isBlock: volumeMode === 'Block',
    isReadOnly,
    fsType: csi.fsType ?? '',
    accessModes,
    mountOptions,
    attributes: csi.volumeAttributes ?? {},
    bytes: valueOf(capacity?.['storage'] ?? 0),
  };
}

/** CSI access mode numbers, for drivers without and with the SINGLE_NODE_MULTI_WRITER capability. */
const MODES: Readonly<Record<string, readonly [plain: number, apart: number]>> = {
  ReadWriteOnce: [1, 7],
  ReadOnlyMany: [3, 3],
  ReadWriteMany: [5, 5],
  ReadWriteOncePod: [1, 6],
};

/** Callers pass the volume's first access mode, as Kubernetes does. */
const accessModeOf = (mode: string, capabilities: ReadonlySet<number>): number =>
  MODES[mode]?.[capabilities.has(nodeCapabilities.singleNodeMultiWriter) ? 1 : 0] ?? 0;

/** `group` is the pod's fsGroup, which is passed on if the driver applies it itself. */
export function capabilityOf(volume: CsiVolume, capabilities: ReadonlySet<number>, group: number | undefined) {
  const access = { mode: accessModeOf(volume.accessModes[0] ?? 'ReadWriteOnce', capabilities) };
  if (volume.isBlock) return { block: {}, access };
  const isSetByDriver = group !== undefined && capabilities.has(nodeCapabilities.setGroup);
  return {
    mount: { fsType: volume.fsType, flags: volume.mountOptions, ...(isSetByDriver ? { group: String(group) } : {}) },
    access,
  };
}

const ONE_NODE: readonly string[] = ['ReadWriteOnce', 'ReadWriteOncePod'];

/**
 * Whether the node applies the pod's fsGroup to a mounted volume:
 * https://kubernetes-csi.github.io/docs/support-fsgroup.html
 */
export function shouldApplyFsGroup(volume: CsiVolume, policy = 'ReadWriteOnceWithFSType'): boolean {
  if (volume.isBlock || volume.isReadOnly || policy === 'None') return false;
  return policy === 'File' || (volume.fsType !== '' && volume.accessModes.some((mode) => ONE_NODE.includes(mode)));
}

/** Returns an error message if the driver does not support the volume's lifecycle mode. */
export function validateLifecycleMode(
  { driver, isInline }: CsiVolume,
  spec: CsiDriverSpec | undefined,
): string | undefined {
  const mode = isInline ? 'Ephemeral' : 'Persistent';
  const modes = spec?.volumeLifecycleModes ?? (isInline ? [] : ['Persistent']);
  if (modes.includes(mode)) return undefined;
  if (!spec) return `volume mode "${mode}" not supported by driver ${driver} (no CSIDriver object)`;
  return `volume mode "${mode}" not supported by driver ${driver} (only supports ${JSON.stringify(modes)})`;
}

export function podInfo({ metadata, spec }: Pod, { isInline }: CsiVolume): Readonly<Record<string, string>> {
  return {
    'csi.storage.k8s.io/pod.name': metadata.name,
    'csi.storage.k8s.io/pod.namespace': metadata.namespace ?? '',
    'csi.storage.k8s.io/pod.uid': metadata.uid,
    'csi.storage.k8s.io/serviceAccount.name': spec.serviceAccountName ?? '',
    'csi.storage.k8s.io/ephemeral': String(isInline),
  };
}

/** Whether the volume has been expanded since its filesystem was last resized. */
export const hasGrown = ({ isInline, bytes }: CsiVolume, { claimedBytes }: CsiVolumeInfo): boolean =>
  !isInline && claimedBytes !== undefined && bytes > claimedBytes;
