/** Extracts the inline disk volumes (those without a claim) that can conflict between pods on one node. */
import type { MountedDisk } from '../../../schemas/messages/auction.js';
import type { PodSpec, Volume } from '../../../schemas/meta/object.js';

const NONE: readonly MountedDisk[] = [];

export function mountedDisks({ volumes }: PodSpec): readonly MountedDisk[] {
  return volumes?.some(isDisk) ? volumes.flatMap(disksOf) : NONE;
}

const isDisk = ({ gcePersistentDisk, awsElasticBlockStore, iscsi, rbd }: Volume): boolean =>
  Boolean(gcePersistentDisk ?? awsElasticBlockStore ?? iscsi ?? rbd);

function disksOf({ gcePersistentDisk, awsElasticBlockStore, iscsi, rbd }: Volume): MountedDisk[] {
  const disk = (kind: string, name: string, readOnly = false) => ({ id: `${kind} ${name}`, isShareable: readOnly });
  if (gcePersistentDisk) return [disk('gce', gcePersistentDisk.pdName, gcePersistentDisk.readOnly)];
  if (awsElasticBlockStore) return [disk('aws', awsElasticBlockStore.volumeID)];
  if (iscsi) return [disk('iscsi', iscsi.iqn, iscsi.readOnly)];
  // Two RBD volumes are the same disk if pool and image are equal and they share at least one monitor.
  return (rbd?.monitors ?? []).map((monitor) =>
    disk('rbd', `${monitor} ${rbd!.pool ?? 'rbd'}/${rbd!.image}`, rbd!.readOnly),
  );
}
