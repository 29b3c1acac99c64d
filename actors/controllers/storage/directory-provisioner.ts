/**
 * The built-in provisioner. It gives each claim of its class a directory on the node that the scheduler selected, and
 * moves the directory to the node's trash after the claim, unless the volume's reclaim policy is Retain.
 */
import { DIRECTORY_FINALIZER, directoryOfVolume } from '../../../schemas/kinds/storage/directory-volumes.js';
import {
  keyOf,
  keyOfObject,
  type ObjectKey,
  type PersistentVolume,
  type PersistentVolumeClaim,
} from '../../../schemas/meta/object.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../runtime/reconcile/controller.js';
import { NodeUnavailableError, type NodeDirectories } from '../../../runtime/reconcile/node-directories.js';
import { messageOf, unlessGone } from '../write-errors.js';
import { detailsToKeep, updateNote } from './claim-note.js';
import { DirectoryProvisioning } from './directory-provisioning.js';
import { awaitsDirectory, awaitsUndelete, needsReclaim } from './directory-volume.js';
import { undeleteVolume } from './undelete-volume.js';
import { claimsView, classesView, type StorageViews, VOLUMES, volumesView } from './volume-views.js';

const RECHECK_MS = 60_000;
/** Shorter, because a user is waiting. */
const UNDELETE_RETRY_MS = 10_000;

/** Keys are claim keys and volume names. They cannot collide, because only claims have a namespace. */
export class DirectoryProvisioner implements Controller {
  readonly name = 'folder-provisioner';
  readonly concurrency = 10;
  #context!: ControllerContext;
  #views!: StorageViews;
  #provisioning!: DirectoryProvisioning;

  constructor(private readonly directories: Pick<NodeDirectories, 'create' | 'remove' | 'trash' | 'undelete'>) {}

  async start(context: ControllerContext): Promise<void> {
    const { views, events } = context;
    const opened = [views.of(volumesView), views.of(claimsView), views.of(classesView)] as const;
    const [volumes, claims, classes] = await Promise.all(opened);
    this.#context = context;
    this.#views = { volumes, claims, classes };
    this.#provisioning = new DirectoryProvisioning(this.#views, this.directories, (...event) =>
      events.record(...event),
    );
    context.watch(claims, (claim) => (awaitsDirectory(claim) || awaitsUndelete(claim) ? [keyOfObject(claim)] : []));
    context.watch(claims, ({ spec }) => (spec.volumeName ? [spec.volumeName] : []));
    context.watch(volumes, (volume, key) => {
      const { claimRef } = volume.spec;
      // A waiting claim needs a new volume if this one is deleted.
      return directoryOfVolume(volume) ? [key, keyOf(claimRef?.namespace, claimRef?.name ?? '')] : [];
    });
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const claim = this.#views.claims.get(key);
    if (claim && awaitsUndelete(claim)) return this.#undelete(claim, client);
    if (claim) return awaitsDirectory(claim) ? this.#provisioning.create(claim, client) : done;
    const volume = this.#views.volumes.get(key);
    if (!volume || !directoryOfVolume(volume)) return done;
    if (needsReclaim(volume)) return this.#reclaim(volume, client);
    const { namespace, name = '', uid } = volume.spec.claimRef ?? {};
    const bound = this.#views.claims.get(keyOf(namespace, name));
    if (bound && bound.metadata.uid === uid) await updateNote(volume, bound, client);
    return done;
  }

  async #undelete(claim: PersistentVolumeClaim, client: ResourceClient): Promise<Outcome> {
    try {
      await undeleteVolume(claim, this.directories, client);
      return done;
    } catch (error) {
      const message = `failed to undelete volume: ${messageOf(error)}`;
      this.#context.events.record(claim, 'Warning', 'ProvisioningFailed', message);
      return again(UNDELETE_RETRY_MS);
    }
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
    const reason = isDeleted ? await this.#tryRemove(volume, client) : undefined;
    if (reason !== undefined) {
      this.#context.events.record(volume, 'Warning', 'VolumeFailedDelete', reason);
      return again(RECHECK_MS);
    }
    await unlessGone(client.update<PersistentVolume>(VOLUMES, name, uid, withoutFinalizer));
    return done;
  }

  /** Removes the directory, or returns an error message. A deleted node counts as success, as its disk is gone too. */
  async #tryRemove(volume: PersistentVolume, client: ResourceClient): Promise<string | undefined> {
    const { nodes, ...directory } = directoryOfVolume(volume)!;
    const details = detailsToKeep(volume);
    for (const node of nodes) {
      try {
        if (details) await this.directories.trash(node, { ...details, ...directory });
        else await this.directories.remove(node, directory);
      } catch (error) {
        const isNodeGone = error instanceof NodeUnavailableError && !(await client.read('nodes', node));
        if (!isNodeGone) return messageOf(error);
      }
    }
    return undefined;
  }
}

function withoutFinalizer(volume: PersistentVolume): PersistentVolume | undefined {
  const { finalizers = [], ...metadata } = volume.metadata;
  if (!finalizers.includes(DIRECTORY_FINALIZER)) return undefined;
  return {
    ...volume,
    metadata: { ...metadata, finalizers: finalizers.filter((name) => name !== DIRECTORY_FINALIZER) },
  };
}
