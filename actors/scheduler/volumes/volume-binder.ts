/**
 * Writes the scheduler's volume choices for a pod that has won a node: `claimRef` on an existing volume, or the
 * selected node on a claim that needs provisioning. The volume controller or a provisioner completes the binding.
 */
import { ConflictError } from '../../../schemas/errors.js';
import { BOUND_BY_CONTROLLER, SELECTED_NODE } from '../../../schemas/kinds/storage/volume-annotations.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { decodeResourceVersion } from '../../../schemas/meta/resource-version.js';
import type { Written } from '../../../schemas/messages/resource.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import type { View } from '../../../runtime/views/view.js';
import type { StorageViews } from './storage-facts.js';
import type { VolumeChoice } from './volume-binding.js';

const withAnnotation = (object: KubeObject, name: string, value: string): KubeObject => ({
  ...object,
  metadata: { ...object.metadata, annotations: { ...object.metadata.annotations, [name]: value } },
});

/** Writes one choice and waits until the view shows it. Rejects if the write fails. Idempotent. */
export async function bindVolume(
  client: ResourceClient,
  { claims, volumes }: StorageViews,
  { claim, volume }: VolumeChoice,
  node: string,
): Promise<void> {
  if (!volume) {
    if (claim.selectedNode === node) return;
    const selected = (object: KubeObject) => withAnnotation(object, SELECTED_NODE, node);
    await waitUntilObserved(claims, await client.update('persistentvolumeclaims', claim.key, claim.uid, selected));
  } else if (!volume.claim?.uid) {
    const claimed = (object: KubeObject) => claimedBy(object, claim);
    await waitUntilObserved(volumes, await client.update('persistentvolumes', volume.name, volume.uid, claimed));
  }
}

/**
 * Returns the volume with its `claimRef` set, or undefined if it is already set to this claim. Throws ConflictError if
 * another claim has taken the volume.
 */
function claimedBy(volume: KubeObject, { key, name, uid }: VolumeChoice['claim']): KubeObject | undefined {
  const { claimRef, ...spec } = volume['spec'] as { claimRef?: { namespace: string; name: string; uid?: string } };
  if (claimRef?.uid === uid) return undefined;
  if (claimRef && (claimRef.uid || `${claimRef.namespace}/${claimRef.name}` !== key)) {
    const about = { group: '', resource: 'persistentvolumes', name: volume.metadata.name };
    throw new ConflictError(about, 'it is bound to another claim');
  }
  const namespace = key.slice(0, -name.length - 1);
  const owned = {
    ...volume,
    spec: { ...spec, claimRef: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name, uid } },
  };
  return claimRef ? owned : withAnnotation(owned, BOUND_BY_CONTROLLER, 'yes');
}

export async function waitUntilObserved(
  view: Pick<View<unknown>, 'reached'>,
  written: Written | undefined,
): Promise<void> {
  if (written) await view.reached(decodeResourceVersion(written.stored.resourceVersion)?.revision ?? 0);
}
