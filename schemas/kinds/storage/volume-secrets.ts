/**
 * Lists the Secrets that a node needs to mount a PersistentVolume. It excludes those that only the volume's controller
 * needs. Pure.
 */
import type { KubeObject } from '../../meta/object.js';

interface Reference {
  readonly name?: string;
  readonly namespace?: string;
}

/** Returns keys of the form `<namespace>/<name>`. */
export function volumeSecrets(volume: KubeObject): string[] {
  const { azureFile, cephfs, cinder, csi, flexVolume, iscsi, rbd, scaleIO, storageos } = volume['spec'];
  const home: string = volume['spec'].claimRef?.namespace ?? '';
  const references: readonly (Reference | undefined)[] = [
    azureFile && { name: azureFile.secretName, namespace: azureFile.secretNamespace },
    ...[cephfs, cinder, flexVolume, iscsi, rbd, scaleIO, storageos].map((source) => source?.secretRef),
    csi?.nodePublishSecretRef,
    csi?.nodeStageSecretRef,
    csi?.nodeExpandSecretRef,
  ];
  return references.flatMap((reference) => (reference?.name ? `${reference.namespace || home}/${reference.name}` : []));
}
