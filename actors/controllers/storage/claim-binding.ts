/** Reconciles one claim: binds it to a volume, waits for one, or marks it Lost. */
import { storageClassOf } from '../../../schemas/kinds/pod/claim-spec.js';
import { waitsForConsumer } from '../../../schemas/kinds/storage/storage-class.js';
import { keyOfObject, type PersistentVolume, type PersistentVolumeClaim } from '../../../schemas/meta/object.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { again, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import { ClaimProvisioning, type RecordClaimEvent } from './claim-provisioning.js';
import { boundClaim, boundStatus, withClaimRef, isCompleted } from './volume-binding.js';
import { isHeldFor, isMatch, bestMatch, checkVolumeSatisfiesClaim, checkVolumeMatchesClaim } from './volume-match.js';
import { CLAIMS, type StorageViews, VOLUMES } from './volume-views.js';
import { assertReadable } from '../../../runtime/views/unreadable.js';

const NO_VOLUME_NAME = 'Bound claim has lost reference to PersistentVolume. Data on the volume is lost!';
const NO_VOLUME = 'Bound claim has lost its PersistentVolume. Data on the volume is lost!';
const MISBOUND = 'Two claims are bound to the same volume, this one is bound incorrectly';

/** Retry delay while another claim is binding the matching volume, long enough for that to succeed or fail. */
const TAKEN_MS = 1_000;

export class ClaimBinding {
  /**
   * Names of the volumes that are being bound. The view still shows them as free, so all other claims would otherwise
   * choose the same ones.
   */
  readonly #taken = new Set<string>();
  readonly #provisioning: ClaimProvisioning;

  constructor(
    private readonly views: StorageViews,
    private readonly recordEvent: RecordClaimEvent,
  ) {
    this.#provisioning = new ClaimProvisioning(views, recordEvent);
  }

  async settle(claim: PersistentVolumeClaim, client: ResourceClient): Promise<Outcome> {
    if (!isCompleted(claim) && !claim.spec.volumeName) return this.#bindAny(claim, client);
    if (isCompleted(claim)) await this.#keep(claim, client);
    else await this.#bindNamed(claim, client);
    return done;
  }

  async #keep(claim: PersistentVolumeClaim, client: ResourceClient): Promise<void> {
    if (!claim.spec.volumeName) return this.#lose(claim, 'ClaimLost', NO_VOLUME_NAME, client);
    const volume = await this.#ownVolume(claim, claim.spec.volumeName, client);
    if (!volume) return this.#lose(claim, 'ClaimLost', NO_VOLUME, client);
    if (volume.spec.claimRef && !isHeldFor(volume, claim)) {
      return this.#lose(claim, 'ClaimMisbound', MISBOUND, client);
    }
    await this.#bind(claim, volume, client);
  }

  /**
   * If the view shows no volume, or another claim's, reads the volume from the store before data is reported as lost.
   */
  async #ownVolume(claim: PersistentVolumeClaim, name: string, client: ResourceClient) {
    const seen = this.views.volumes.get(name);
    if (seen && isHeldFor(seen, claim)) return seen;
    return (await client.read(VOLUMES, name))?.object as PersistentVolume | undefined;
  }

  async #lose(claim: PersistentVolumeClaim, reason: string, message: string, client: ResourceClient): Promise<void> {
    const { uid } = claim.metadata;
    const written = await client.updateStatus<PersistentVolumeClaim>(CLAIMS, keyOfObject(claim), uid, ({ status }) =>
      status?.phase === 'Lost' ? undefined : { phase: 'Lost' },
    );
    if (written) this.recordEvent(claim, 'Warning', reason, message);
  }

  /** If the volume does not exist yet, its creation enqueues the claim again. */
  async #bindNamed(claim: PersistentVolumeClaim, client: ResourceClient): Promise<void> {
    const volume = this.views.volumes.get(claim.spec.volumeName ?? '');
    if (!volume) return;
    const name = JSON.stringify(volume.metadata.name);
    const isHeld = isHeldFor(volume, claim);
    if (volume.spec.claimRef && !isHeld) {
      return this.recordEvent(claim, 'Warning', 'FailedBinding', `volume ${name} already bound to a different claim.`);
    }
    const reason = isHeld ? undefined : checkVolumeMatchesClaim(volume, claim);
    if (reason)
      return this.recordEvent(claim, 'Warning', 'VolumeMismatch', `Cannot bind to requested volume ${name}: ${reason}`);
    await this.#bind(claim, volume, client);
  }

  async #bindAny(claim: PersistentVolumeClaim, client: ResourceClient): Promise<Outcome> {
    const { volumes } = this.views;
    const held = [...volumes.by('claim', keyOfObject(claim))].filter((volume) => isHeldFor(volume, claim));
    let volume = held.find((each) => !checkVolumeSatisfiesClaim(each, claim));
    if (!volume) assertReadable(volumes); // One may be reserved for this claim.
    const storageClass = await this.#provisioning.classOf(claim, client);
    if (!volume && !waitsForConsumer(storageClass)) {
      const matching = [...volumes.by('free', storageClassOf(claim))].filter((each) => isMatch(each, claim));
      volume = bestMatch(matching.filter(({ metadata }) => !this.#taken.has(metadata.name)));
      if (!volume && matching.length > 0) return again(TAKEN_MS);
    }
    if (volume) await this.#bind(claim, volume, client);
    else await this.#provisioning.request(claim, storageClass, client);
    return done;
  }

  /** The steps are ordered so that the next run can resume after a crash between any two of them. */
  async #bind(claim: PersistentVolumeClaim, volume: PersistentVolume, client: ResourceClient): Promise<void> {
    const { name, uid } = volume.metadata;
    const [key, claimUid] = [keyOfObject(claim), claim.metadata.uid];
    this.#taken.add(name);
    try {
      await client.update<PersistentVolume>(VOLUMES, name, uid, (stored) => withClaimRef(stored, claim));
      await client.updateStatus<PersistentVolume>(VOLUMES, name, uid, ({ status }) =>
        status?.phase === 'Bound' ? undefined : { phase: 'Bound' },
      );
      await client.update<PersistentVolumeClaim>(CLAIMS, key, claimUid, (stored) => boundClaim(stored, name));
      await client.updateStatus<PersistentVolumeClaim>(CLAIMS, key, claimUid, ({ status }) =>
        boundStatus(status, volume),
      );
    } finally {
      this.#taken.delete(name);
    }
  }
}
