/** The changes that a VolumeTransfer makes to claims, PersistentVolumes and pods. Each is idempotent. */
import { noteOf, readNamespaceUid } from '../../../actors/controllers/storage/claim-note.js';
import { directoryVolume } from '../../../actors/controllers/storage/directory-volume.js';
import { CLAIMS, CLASSES, VOLUMES } from '../../../actors/controllers/storage/volume-views.js';
import { unlessGone } from '../../../actors/controllers/write-errors.js';
import type { TransferVolume, VolumeTransfer } from '../../../schemas/backups/volume-transfer.js';
import { StatusError } from '../../../schemas/errors.js';
import { DIRECTORY_NODES, KEEP_DELETED, LAST_TRANSFER } from '../../../schemas/kinds/storage/directory-volumes.js';
import {
  controllerOf,
  keyOf,
  keyOfObject,
  type KubeObject,
  type ObjectKey,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
} from '../../../schemas/meta/object.js';
import { BackupError, causeOf } from './backup-error.js';
import { type BackupWork, locate, podsOf } from './backup-views.js';
import { throwRefusal } from './catalogs.js';
import { withAnnotations } from '../../../actors/controllers/storage/volume-binding.js';
import { SELECTED_NODE } from '../../../schemas/kinds/storage/volume-annotations.js';
import { writableStorageOf } from '../../../schemas/kinds/pod/writable-storage.js';
import { nameInAdvice } from '../../../schemas/text/advice-text.js';

export class TransferObjects {
  constructor(
    private readonly work: BackupWork,
    private readonly transfer: VolumeTransfer,
  ) {}

  readonly keyOf = ({ claim }: TransferVolume): ObjectKey => keyOf(this.transfer.metadata.namespace, claim);

  /** Undefined if the claim is gone, or is another one by now. */
  async readClaim(one: TransferVolume): Promise<PersistentVolumeClaim | undefined> {
    const claim = (await this.work.client.read(CLAIMS, this.keyOf(one)))?.object as PersistentVolumeClaim | undefined;
    return claim?.spec.volumeName === one.volume ? claim : undefined;
  }

  /** The claim names a volume that does not exist yet, so it can never get an empty one. Throws BackupError. */
  async createClaim(one: TransferVolume, dryRun = false): Promise<void> {
    if (await this.readClaim(one)) return;
    const { metadata, storageClassName, accessModes, capacity } = one.details;
    const draft = {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { ...metadata, namespace: this.transfer.metadata.namespace, name: one.claim },
      spec: { storageClassName, accessModes, volumeName: one.volume, resources: { requests: { storage: capacity } } },
    };
    if (!(await unlessGone(this.work.client.create(CLAIMS, draft, { dryRun })).catch(throwRefusal)))
      throw new BackupError(`claim ${this.keyOf(one)} was created meanwhile: repeat the restore to replace its data`);
  }

  async deleteNewClaim(one: TransferVolume): Promise<void> {
    const claim = await this.readClaim(one);
    if (!claim || (await this.isSwitched(one))) return;
    await unlessGone(this.work.client.delete(CLAIMS, this.keyOf(one), { preconditions: { uid: claim.metadata.uid } }));
  }

  async isSwitched({ volume }: TransferVolume): Promise<boolean> {
    const stored = await this.work.client.read(VOLUMES, volume);
    return stored?.object.metadata.annotations?.[LAST_TRANSFER] === this.transfer.metadata.uid;
  }

  /** For `troupe volume list`, whose users may not read PersistentVolumes. A refusal does not hold up the transfer. */
  async noteNode(one: TransferVolume): Promise<void> {
    const claim = await this.readClaim(one);
    if (!claim) return;
    const change = (stored: PersistentVolumeClaim) =>
      withAnnotations(stored, { [SELECTED_NODE]: this.transfer.status!.node! });
    await unlessGone(this.work.client.update(CLAIMS, this.keyOf(one), claim.metadata.uid, change))
      .catch(throwRefusal)
      .catch(causeOf);
  }

  /** Points the claim's PersistentVolume to the installed directory. */
  async switchVolume({ volume: name }: TransferVolume, claim: PersistentVolumeClaim, path: string): Promise<void> {
    const { client } = this.work;
    const node = (await client.read('nodes', this.transfer.status!.node!))?.object;
    if (!node) throw new BackupError('the new node was deleted');
    const mark = { [LAST_TRANSFER]: this.transfer.metadata.uid };
    const existing = (await client.read(VOLUMES, name))?.object;
    if (existing) return this.#relocate(existing, claim, node, path, mark);
    const { storageClassName } = claim.spec;
    const storageClass = storageClassName ? (await client.read(CLASSES, storageClassName))?.object : undefined;
    const annotations = {
      ...noteOf(claim, await readNamespaceUid(claim, client)),
      ...(storageClass?.['parameters']?.keepDeleted === 'false' && { [KEEP_DELETED]: 'false' }),
      ...mark,
    };
    const reclaimPolicy = storageClass?.['reclaimPolicy'];
    await client.create(VOLUMES, directoryVolume(claim, { name, node, path, annotations, reclaimPolicy }));
  }

  /** Only while the new node has released none of the volumes, so that the old copy is still current. */
  async switchBack(one: TransferVolume): Promise<void> {
    const { client } = this.work;
    if (!one.oldNode || !(await this.isSwitched(one))) return;
    const [claim, node, volume] = await Promise.all([
      this.readClaim(one),
      client.read('nodes', one.oldNode),
      client.read(VOLUMES, one.volume),
    ]);
    if (!claim || !node || !volume) return;
    const mark = { [LAST_TRANSFER]: `${this.transfer.metadata.uid}-undone` };
    // The agent finds the directory by its name, whatever the data directory in the path.
    await this.#relocate(volume.object, claim, node.object, volume.object['spec'].local.path, mark);
  }

  async #relocate(
    { metadata: { name, uid } }: KubeObject,
    claim: PersistentVolumeClaim,
    node: KubeObject,
    path: string,
    mark: Readonly<Record<string, string>>,
  ): Promise<void> {
    const { local, nodeAffinity } = directoryVolume(claim, { name, node, path, annotations: {} })['spec'];
    const added = { ...mark, [DIRECTORY_NODES]: node.metadata.name };
    await this.work.client.update<PersistentVolume>(VOLUMES, name, uid, ({ metadata, spec, ...rest }) => ({
      ...rest,
      metadata: { ...metadata, annotations: { ...metadata.annotations, ...added } },
      spec: { ...spec, local, nodeAffinity },
    }));
  }

  /** Throws BackupError if the pod's replacement would lack data, or if a budget keeps it from stopping. */
  async assertMovable(summary: Pod): Promise<void> {
    const pod = (await this.work.client.read('pods', keyOfObject(summary)))?.object as Pod | undefined;
    if (!pod || pod.metadata.deletionTimestamp) return;
    // Without their type, single files count too, such as an SQLite database.
    const volumes = pod.spec.volumes?.map((one) =>
      one.hostPath?.type?.startsWith('File') ? { ...one, hostPath: { path: one.hostPath.path } } : one,
    );
    const path = writableStorageOf({ ...pod, spec: { ...pod.spec, volumes } }).find((one) => one.startsWith('/'));
    if (path && !this.transfer.spec.leaveHostPaths)
      throw new BackupError(
        `pod ${pod.metadata.name} writes to the host path ${nameInAdvice(path)}, which would not move: if the pod can do without that data, use \`troupe volume move --leave-host-paths\``,
      );
    await this.evict(pod, true);
  }

  /** A move is a voluntary disruption. Throws BackupError if a budget forbids it. */
  async evict(pod: Pod, dryRun = false): Promise<void> {
    const { client } = this.work;
    const request = { ...this.#evictionOf(pod), dryRun };
    const key = keyOfObject(pod);
    try {
      await unlessGone(
        this.transfer.spec.action === 'Move' ? client.evictWithinBudgets(key, request) : client.evict(key, request),
      );
    } catch (error) {
      if (!(error instanceof StatusError) || !/disruption ?budget/i.test(error.message)) throwRefusal(error);
      throw new BackupError(
        `a PodDisruptionBudget keeps pod ${pod.metadata.name} from stopping: relax it, or scale the workload down`,
      );
    }
  }

  /** Replaces the pods that were scheduled to the old node while the volume was held there. */
  async evictStrays(): Promise<void> {
    const { views, client } = this.work;
    await Promise.all([views.volumes.fresh(), views.users.fresh()]);
    for (const one of this.transfer.status?.volumes ?? []) {
      const found = locate(views, this.keyOf(one));
      if (typeof found === 'string' || !one.oldNode || found.node === one.oldNode) continue;
      for (const pod of podsOf(views, [this.keyOf(one)]))
        if (pod.spec.nodeName === one.oldNode && controllerOf(pod) && !pod.metadata.deletionTimestamp)
          await unlessGone(client.evict(keyOfObject(pod), this.#evictionOf(pod)));
    }
  }

  #evictionOf({ metadata: { uid } }: Pod): { preconditions: { uid: string }; reason: string; message: string } {
    const message = `Evicted for the VolumeTransfer ${this.transfer.metadata.name}`;
    return { preconditions: { uid }, reason: 'EvictionByEvictionAPI', message };
  }
}
