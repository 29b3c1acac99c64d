/**
 * Per-node limits on the volumes of a storage driver. https://kubernetes.io/docs/concepts/storage/storage-limits/
 * Not modelled: VolumeAttachments that no pod on the node still needs, and in-tree cloud disks, which Kubernetes counts
 * against a CSI driver.
 */
import { claimsOf, classOf, volumeOf } from './claims.js';
import { type Claim, type Cluster, namespaceOf, type Node, type Pod, podsOn } from './objects.js';

interface Attachment {
  readonly driver: string;
  readonly id: string;
}

/** A claim without a volume counts against the driver of its StorageClass. */
function attachmentOf(claim: Claim, cluster: Cluster): Attachment | undefined {
  const volume = volumeOf(claim, cluster);
  if (volume)
    return volume.spec.csi && { driver: volume.spec.csi.driver, id: `volume ${volume.spec.csi.volumeHandle}` };
  const driver = classOf(claim, cluster)?.provisioner;
  return driver ? { driver, id: `claim ${namespaceOf(claim)}/${claim.metadata.name}` } : undefined;
}

/** Each volume counts once, however many pods use it. */
function idsOf(pods: readonly Pod[], driver: string, cluster: Cluster): ReadonlySet<string> {
  const attachments = pods
    .flatMap((pod) => claimsOf(pod, cluster))
    .flatMap((claim) => attachmentOf(claim, cluster) ?? []);
  return new Set(attachments.filter((attachment) => attachment.driver === driver).map(({ id }) => id));
}

/** A pod that adds no new volume is accepted even if the node is already over its limit. */
export function hasTooMany(pod: Pod, node: Node, cluster: Cluster): boolean {
  const csiNode = cluster.csiNodes?.find(({ metadata }) => metadata.name === node.metadata.name);
  return (csiNode?.spec.drivers ?? []).some(({ name, allocatable }) => {
    const attached = idsOf(podsOn(node, cluster, pod), name, cluster);
    const added = [...idsOf([pod], name, cluster)].filter((id) => !attached.has(id));
    return allocatable?.count !== undefined && added.length > 0 && attached.size + added.length > allocatable.count;
  });
}
