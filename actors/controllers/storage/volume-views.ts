/** The volume binder's views. They hold complete volumes, claims and StorageClasses, because most fields matter. */
import { storageClassOf } from '../../../schemas/kinds/pod/claim-spec.js';
import {
  keyOf,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type StorageClass,
} from '../../../schemas/meta/object.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import { isCompleted } from './volume-binding.js';

export const VOLUMES = 'persistentvolumes';
export const CLAIMS = 'persistentvolumeclaims';
export const CLASSES = 'storageclasses.storage.k8s.io';

/** Whether the volume is unclaimed and available to any matching claim. */
export const isFree = ({ spec, status }: PersistentVolume): boolean => !spec.claimRef && status?.phase === 'Available';

/** The `claim` index uses the key in `claimRef`. The `free` index lists available volumes by class. */
export const volumesView: ViewSpec<PersistentVolume> = {
  type: VOLUMES,
  project: (object) => object as PersistentVolume,
  indexes: {
    claim: ({ spec: { claimRef } }) => (claimRef ? [keyOf(claimRef.namespace, claimRef.name ?? '')] : []),
    free: (volume) => (isFree(volume) ? [storageClassOf(volume)] : []),
  },
};

/** The `volume` index uses `volumeName`. The `open` index lists claims that accept any volume, by class. */
export const claimsView: ViewSpec<PersistentVolumeClaim> = {
  type: CLAIMS,
  project: (object) => object as PersistentVolumeClaim,
  indexes: {
    volume: ({ spec: { volumeName } }) => (volumeName ? [volumeName] : []),
    open: (claim) => (claim.spec.volumeName || isCompleted(claim) ? [] : [storageClassOf(claim)]),
  },
};

export const classesView: ViewSpec<StorageClass> = { type: CLASSES, project: (object) => object as StorageClass };

export interface StorageViews {
  readonly volumes: View<PersistentVolume>;
  readonly claims: View<PersistentVolumeClaim>;
  readonly classes: View<StorageClass>;
}
