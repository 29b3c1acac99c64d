/**
 * The built-in provisioner. It gives each claim of its class a directory on the node that the scheduler selected, and
 * deletes the directory after the claim, unless the volume's reclaim policy is Retain.
 */
import { FOLDER_FINALIZER, folderOfVolume } from '../../../schemas/kinds/storage/folder-volumes.js';
import { keyOf, keyOfObject, type ObjectKey, type PersistentVolume } from '../../../schemas/meta/object.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../runtime/reconcile/controller.js';
import { NodeAwayError, type NodeFolders } from '../../../runtime/reconcile/node-folders.js';
import { messageOf, unlessGone } from '../write-errors.js';
import { FolderMaking } from './folder-making.js';
import { awaitsFolder, isOver } from './folder-volume.js';
import { claimsView, classesView, type StorageViews, VOLUMES, volumesView } from './volume-views.js';

const LOOK_AGAIN_MS = 60_000;

/** Keys are claim keys and volume names. They cannot collide, because only claims have a namespace. */
export class FolderProvisioner implements Controller {
  readonly name = 'folder-provisioner';
  readonly concurrency = 10;
  #context!: ControllerContext;
  #views!: StorageViews;
  #making!: FolderMaking;

  constructor(private readonly folders: Pick<NodeFolders, 'make' | 'remove'>) {}

  async start(context: ControllerContext): Promise<void> {
    const { views, events } = context;
    const opened = [views.of(volumesView), views.of(claimsView), views.of(classesView)] as const;
    const [volumes, claims, classes] = await Promise.all(opened);
    this.#context = context;
    this.#views = { volumes, claims, classes };
    this.#making = new FolderMaking(this.#views, this.folders, (...event) => events.record(...event));
    context.watch(claims, (claim) => (awaitsFolder(claim) ? [keyOfObject(claim)] : []));
    context.watch(volumes, (volume, key) => {
      const { claimRef } = volume.spec;
      // A waiting claim needs a new volume if this one is deleted.
      return folderOfVolume(volume) ? [key, keyOf(claimRef?.namespace, claimRef?.name ?? '')] : [];
    });
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const claim = this.#views.claims.get(key);
    if (claim) return awaitsFolder(claim) ? this.#making.make(claim, client) : done;
    const volume = this.#views.volumes.get(key);
    return volume && folderOfVolume(volume) && isOver(volume) ? this.#reclaim(volume, client) : done;
  }

  /**
   * Deletes the volume first, so that it can no longer be claimed. Its finalizer keeps it until the directory is gone.
   */
  async #reclaim(volume: PersistentVolume, client: ResourceClient): Promise<Outcome> {
    const { name, uid, resourceVersion, deletionTimestamp } = volume.metadata;
    if (!deletionTimestamp) {
      await unlessGone(client.delete(VOLUMES, name, { preconditions: { uid, resourceVersion } }));
      return done;
    }
    const isDeleted = volume.spec.persistentVolumeReclaimPolicy === 'Delete';
    const why = isDeleted ? await this.#whyNotRemoved(volume, client) : undefined;
    if (why !== undefined) {
      this.#context.events.record(volume, 'Warning', 'VolumeFailedDelete', why);
      return again(LOOK_AGAIN_MS);
    }
    await unlessGone(client.update<PersistentVolume>(VOLUMES, name, uid, withoutFinalizer));
    return done;
  }

  /** Removes the directory, or returns an error message. A deleted node counts as success, as its disk is gone too. */
  async #whyNotRemoved(volume: PersistentVolume, client: ResourceClient): Promise<string | undefined> {
    const { nodes, ...folder } = folderOfVolume(volume)!;
    for (const node of nodes) {
      try {
        await this.folders.remove(node, folder);
      } catch (error) {
        const isNodeGone = error instanceof NodeAwayError && !(await client.read('nodes', node));
        if (!isNodeGone) return messageOf(error);
      }
    }
    return undefined;
  }
}

function withoutFinalizer(volume: PersistentVolume): PersistentVolume | undefined {
  const { finalizers = [], ...metadata } = volume.metadata;
  if (!finalizers.includes(FOLDER_FINALIZER)) return undefined;
  return { ...volume, metadata: { ...metadata, finalizers: finalizers.filter((name) => name !== FOLDER_FINALIZER) } };
}
