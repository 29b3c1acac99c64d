/**
 * Serves the volume data that an agent's CSI drivers need: only for its own pods' volumes, and only the Secrets that
 * those reference.
 */
import type { ActorContext } from '../../runtime/actor/actor.js';
import { NotFoundError } from '../../schemas/errors.js';
import { claimNameOf } from '../../schemas/kinds/pod/pod-claims.js';
import { attachmentName } from '../../schemas/kinds/storage/attachments.js';
import type { CsiDriverSpec, CsiVolumeInfo } from '../../schemas/messages/csi-volumes.js';
import type { PodVolume } from '../../schemas/messages/node-link.js';
import {
  keyOf,
  type KubeObject,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Secret,
} from '../../schemas/meta/object.js';
import { valueOf } from '../../schemas/meta/quantity.js';
import { aboutObject } from './agent-bounds.js';
import type { PodReads } from './pod-reads.js';
import type { VolumeObjects } from './volume-objects.js';

interface SecretName {
  readonly name?: string;
  readonly namespace?: string;
}

type Attachment = KubeObject & {
  status?: { attached?: boolean; attachmentMetadata?: Record<string, string>; attachError?: { message?: string } };
};

const CLAIMS = 'persistentvolumeclaims';
/** The claim conditions to remove once the file system has been expanded. */
const GROWING: readonly string[] = ['Resizing', 'FileSystemResizePending'];

export class StorageReads {
  constructor(
    private readonly self: ActorContext,
    private readonly reads: Pick<PodReads, 'ownPod' | 'claimedVolume'>,
    private readonly objects: VolumeObjects,
  ) {}

  /** Throws NotFoundError, or ForbiddenError if the volume does not belong to this node. */
  async getVolumeInfo(message: PodVolume): Promise<CsiVolumeInfo> {
    const { inline, claim, persistent } = await this.#find(message);
    if (inline) {
      const secret = { name: inline.nodePublishSecretRef?.name, namespace: message.namespace };
      return { driver: await this.#driver(inline.driver), secrets: { publish: await this.#secret(secret) } };
    }
    const { csi } = persistent!.spec;
    const [driver, stage, publish, expand] = await Promise.all([
      this.#driver(csi!.driver),
      this.#secret(csi!.nodeStageSecretRef),
      this.#secret(csi!.nodePublishSecretRef),
      this.#secret(csi!.nodeExpandSecretRef),
    ]);
    const capacity = claim?.status?.capacity?.['storage'];
    return {
      driver,
      secrets: { stage, publish, expand },
      ...(driver?.attachRequired === false ? {} : { attachment: await this.#attachment(csi!) }),
      ...(capacity === undefined ? {} : { claimedBytes: valueOf(capacity) }),
    };
  }

  async reportResized(message: PodVolume): Promise<void> {
    const { claim, persistent } = await this.#find(message);
    const storage = persistent?.spec.capacity?.['storage'];
    if (!claim || storage === undefined) return;
    const { namespace, name, uid } = claim.metadata;
    await this.self.client.updateStatus<PersistentVolumeClaim>(CLAIMS, keyOf(namespace, name), uid, ({ status }) => {
      const { storage: _, ...others } = status?.allocatedResourceStatuses ?? {};
      return {
        ...status,
        capacity: { ...status?.capacity, storage },
        conditions: status?.conditions?.filter(({ type }) => !GROWING.includes(type)),
        allocatedResourceStatuses: Object.keys(others).length > 0 ? others : undefined,
      } as PersistentVolumeClaim['status'];
    });
  }

  async #find({ namespace, pod, volume: name }: PodVolume) {
    const own = await this.reads.ownPod(namespace, pod);
    const volume = own.spec.volumes?.find((each) => each.name === name);
    const claimName = volume && claimNameOf(own, volume);
    if (volume?.csi) return { inline: volume.csi };
    const persistent = claimName && (await this.reads.claimedVolume({ namespace, claim: claimName, pod }));
    if (!persistent || !persistent.spec.csi) throw new NotFoundError(aboutObject('pods', pod.name));
    return {
      persistent,
      claim: await this.objects.read<PersistentVolumeClaim>('PersistentVolumeClaim', keyOf(namespace, claimName)),
    };
  }

  async #driver(name: string): Promise<CsiDriverSpec | undefined> {
    return (await this.objects.read<KubeObject & { spec: CsiDriverSpec }>('CSIDriver', name))?.spec;
  }

  async #attachment(source: NonNullable<PersistentVolume['spec']['csi']>): Promise<CsiVolumeInfo['attachment']> {
    const { status = {} } =
      (await this.objects.read<Attachment>('VolumeAttachment', attachmentName(source, this.self.name))) ?? {};
    const error = status.attachError?.message;
    return {
      attached: status.attached ?? false,
      metadata: status.attachmentMetadata ?? {},
      ...(error ? { error } : {}),
    };
  }

  /** Throws NotFoundError for a missing Secret, which is clearer than the error of a driver that received none. */
  async #secret({ namespace, name }: SecretName = {}): Promise<Readonly<Record<string, string>> | undefined> {
    if (!name) return undefined;
    const secret = await this.objects.read<Secret>('Secret', keyOf(namespace, name));
    if (!secret) throw new NotFoundError(aboutObject('secrets', name));
    const texts = Object.entries(secret.data ?? {}).map(([key, value]) => [
      key,
      Buffer.from(value, 'base64').toString(),
    ]);
    return Object.fromEntries(texts) as Record<string, string>;
  }
}
