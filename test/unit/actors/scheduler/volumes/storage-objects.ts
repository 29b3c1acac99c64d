/**
 * Fixtures for scheduler tests: claims, volumes, StorageClasses, and the minimum of the Kubernetes volume controller
 * that the scheduler depends on.
 */
import { aPod, type Hall } from '../../../../harness/stage/hall.js';

export const ZONE = 'topology.kubernetes.io/zone';
const BIND_COMPLETED = 'pv.kubernetes.io/bind-completed';

export const aClass = (name: string, more: any = {}) => ({
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name },
  provisioner: 'kubernetes.io/no-provisioner',
  volumeBindingMode: 'WaitForFirstConsumer',
  ...more,
});

export const aClaim = (name: string, storageClassName: string, storage = '1Gi', spec: any = {}) => ({
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name, namespace: 'default' },
  spec: { storageClassName, accessModes: ['ReadWriteOnce'], resources: { requests: { storage } }, ...spec },
  status: { phase: 'Pending' },
});

const reachedFrom = (key: string, ...values: string[]) => ({
  nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator: 'In', values }] }] } },
});

/** Returns a volume with node affinity to that node. */
export const aLocalVolume = (name: string, storageClassName: string, node: string, storage = '1Gi') =>
  aVolume(name, storageClassName, storage, reachedFrom('kubernetes.io/hostname', node));

export const aVolume = (name: string, storageClassName: string, storage = '1Gi', spec: any = {}) => ({
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: { name },
  spec: { storageClassName, accessModes: ['ReadWriteOnce'], capacity: { storage }, ...spec },
  status: { phase: 'Available' },
});

export const aPodWith = (name: string, ...claims: string[]) =>
  aPod(name, {}, { volumes: claims.map((claimName) => ({ name: claimName, persistentVolumeClaim: { claimName } })) });

/** Completes the binding between a claim and a volume. */
export function bindTogether({ store }: Hall, claimName: string, volumeName: string): void {
  const claim = store.of('persistentvolumeclaims').get(`default/${claimName}`) as any;
  const volume = store.of('persistentvolumes').get(volumeName) as any;
  const { uid } = claim.metadata;
  const claimRef = { kind: 'PersistentVolumeClaim', namespace: 'default', name: claimName, uid };
  store.put('persistentvolumes', { ...volume, spec: { ...volume.spec, claimRef }, status: { phase: 'Bound' } });
  store.put('persistentvolumeclaims', {
    ...claim,
    metadata: { ...claim.metadata, annotations: { ...claim.metadata.annotations, [BIND_COMPLETED]: 'yes' } },
    spec: { ...claim.spec, volumeName },
    status: { phase: 'Bound' },
  });
}
