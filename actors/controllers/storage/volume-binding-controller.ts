/**
 * Binds claims to volumes and maintains the volumes' phases:
 * https://kubernetes.io/docs/concepts/storage/persistent-volumes/. It neither creates nor deletes storage. Provisioners
 * do that, in response to annotations and phases.
 */
import { storageClassOf } from '../../../schemas/kinds/pod/claim-spec.js';
import { isDefaultClass, waitsForConsumer } from '../../../schemas/kinds/storage/storage-class.js';
import { PROVISIONED_BY } from '../../../schemas/kinds/storage/volume-annotations.js';
import {
  keyOf,
  keyOfObject,
  type ObjectKey,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type StorageClass,
} from '../../../schemas/meta/object.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { type Controller, type ControllerContext, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import { ClaimBinding } from './claim-binding.js';
import { isBoundByController, withoutClaimRef } from './volume-binding.js';
import { isMatch } from './volume-match.js';
import { CLAIMS, claimsView, classesView, isFree, type StorageViews, VOLUMES, volumesView } from './volume-views.js';

type Phase = NonNullable<NonNullable<PersistentVolume['status']>['phase']>;

/** Keys are claim keys and volume names. They cannot collide, because only claims have a namespace. */
export class VolumeBindingController implements Controller {
  readonly name = 'persistent-volume-binder';
  readonly component = 'persistentvolume-controller';
  readonly concurrency = 10;
  #context!: ControllerContext;
  #views!: StorageViews;
  #binding!: ClaimBinding;

  async start(context: ControllerContext): Promise<void> {
    const { views, events } = context;
    const opened = [views.of(volumesView), views.of(claimsView), views.of(classesView)] as const;
    const [volumes, claims, classes] = await Promise.all(opened);
    this.#context = context;
    this.#views = { volumes, claims, classes };
    this.#binding = new ClaimBinding(this.#views, (...event) => events.record(...event));
    context.watch(volumes, (_, key) => [key]);
    context.watch(claims, (_, key) => [key, ...[...volumes.by('claim', key)].map(keyOfObject)]);
    context.watch(classes, (storageClass) => this.#openClaims(storageClass).map(keyOfObject));
  }

  #openClaims(storageClass: StorageClass): PersistentVolumeClaim[] {
    const { claims } = this.#views;
    const unclassed = isDefaultClass(storageClass) ? claims.by('open', '') : [];
    return [...claims.by('open', storageClass.metadata.name), ...unclassed];
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const claim = this.#views.claims.get(key);
    if (claim) return this.#binding.settle(claim, client);
    const volume = this.#views.volumes.get(key);
    if (volume) await this.#settle(volume, client);
    for (const concerned of this.#claimsOf(key, volume)) this.#context.enqueue(concerned);
    return done;
  }

  /** Returns the claims affected by a change to the volume, or by its deletion. */
  #claimsOf(name: string, volume: PersistentVolume | undefined): ObjectKey[] {
    const { claims, classes } = this.#views;
    const keys = [...claims.by('volume', name)].map(keyOfObject);
    const claimRef = volume?.spec.claimRef;
    if (claimRef) keys.push(keyOf(claimRef.namespace, claimRef.name ?? ''));
    if (!volume || !isFree(volume) || waitsForConsumer(classes.get(storageClassOf(volume)))) return keys;
    const open = [...claims.by('open', storageClassOf(volume))];
    return [...keys, ...open.filter((claim) => isMatch(volume, claim)).map(keyOfObject)];
  }

  async #settle(volume: PersistentVolume, client: ResourceClient): Promise<void> {
    if (!volume.spec.claimRef?.uid) return this.#enter('Available', volume, client);
    const claim = await this.#claimOf(volume, client);
    if (!claim) return this.#release(volume, client);
    const { volumeName } = claim.spec;
    if (volumeName === volume.metadata.name) return this.#enter('Bound', volume, client);
    if (volumeName) await this.#releaseVolume(volume, client);
  }

  /** Falls back to the store, because the view may not have the claim yet. */
  async #claimOf({ spec }: PersistentVolume, client: ResourceClient): Promise<PersistentVolumeClaim | undefined> {
    const { namespace, name = '', uid } = spec.claimRef!;
    const key = keyOf(namespace, name);
    const seen = this.#views.claims.get(key);
    if (seen?.metadata.uid === uid) return seen;
    const stored = (await client.read(CLAIMS, key))?.object as PersistentVolumeClaim | undefined;
    return stored?.metadata.uid === uid ? stored : undefined;
  }

  /**
   * Handles a volume whose claim is gone. A volume becomes Bound before its claim refers to it, so one that is still
   * Available holds no data. A Pending one may have been restored from a backup, together with its data.
   */
  async #release(volume: PersistentVolume, client: ResourceClient): Promise<void> {
    const isUnused = volume.status?.phase === 'Available' && isBoundByController(volume);
    await (isUnused ? this.#unbind(volume, client) : this.#giveUp(volume, client));
  }

  /** Handles a volume whose claim was bound to another volume. */
  async #releaseVolume(volume: PersistentVolume, client: ResourceClient): Promise<void> {
    const { metadata, spec } = volume;
    const isMade = metadata.annotations?.[PROVISIONED_BY] !== undefined;
    const isDeleted = isMade && spec.persistentVolumeReclaimPolicy === 'Delete';
    await (isDeleted ? this.#giveUp(volume, client) : this.#unbind(volume, client));
  }

  /** Marks the volume Released, so that its provisioner can delete it. A Failed volume has been Released before. */
  async #giveUp(volume: PersistentVolume, client: ResourceClient): Promise<void> {
    if (volume.status?.phase !== 'Failed') await this.#enter('Released', volume, client);
  }

  async #unbind(volume: PersistentVolume, client: ResourceClient): Promise<void> {
    const { name, uid } = volume.metadata;
    await client.update<PersistentVolume>(VOLUMES, name, uid, (stored) =>
      isAsEvaluated(stored, volume) ? withoutClaimRef(stored) : undefined,
    );
  }

  async #enter(phase: Phase, volume: PersistentVolume, client: ResourceClient): Promise<void> {
    const { name, uid } = volume.metadata;
    await client.updateStatus<PersistentVolume>(VOLUMES, name, uid, (stored) =>
      stored.status?.phase !== phase && isAsEvaluated(stored, volume) ? { phase } : undefined,
    );
  }
}

/** Whether the volume's claim and phase are unchanged since it was observed. */
const isAsEvaluated = (stored: PersistentVolume, seen: PersistentVolume): boolean =>
  stored.spec.claimRef?.uid === seen.spec.claimRef?.uid && stored.status?.phase === seen.status?.phase;
