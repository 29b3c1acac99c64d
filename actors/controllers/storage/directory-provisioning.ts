/**
 * Provisions a claim: the selected node creates a directory, which becomes the claim's volume. Every step is
 * idempotent.
 */
import { storageClassOf } from '../../../schemas/kinds/pod/claim-spec.js';
import { KEEP_DELETED } from '../../../schemas/kinds/storage/directory-volumes.js';
import { waitsForConsumer } from '../../../schemas/kinds/storage/storage-class.js';
import { SELECTED_NODE } from '../../../schemas/kinds/storage/volume-annotations.js';
import { keyOfObject, type KubeObject, type PersistentVolumeClaim } from '../../../schemas/meta/object.js';
import type { Draft, ResourceClient } from '../../../runtime/writes/resource-client.js';
import { again, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import { NodeUnavailableError, type NodeDirectories } from '../../../runtime/reconcile/node-directories.js';
import { isAlreadyExists, messageOf } from '../write-errors.js';
import { noteOf, readNamespaceUid } from './claim-note.js';
import type { RecordClaimEvent } from './claim-provisioning.js';
import { directoryOf, directoryVolume, findUnsupportedFeature } from './directory-volume.js';
import { CLAIMS, type StorageViews, VOLUMES } from './volume-views.js';
import { stackOf } from '../../../schemas/stacks/stack-labels.js';

/** Retry delay for a ready node whose agent does not respond. It is probably starting. */
const AGENT_STARTS_MS = 1_000;
const CLASS_COMES_MS = 60_000;

const NO_NODE_SELECTED = 'no node was selected: the StorageClass must have volumeBindingMode WaitForFirstConsumer';

export class DirectoryProvisioning {
  constructor(
    private readonly views: StorageViews,
    private readonly directories: Pick<NodeDirectories, 'create'>,
    private readonly recordEvent: RecordClaimEvent,
  ) {}

  async create(claim: PersistentVolumeClaim, client: ResourceClient): Promise<Outcome> {
    if (this.views.volumes.get(directoryOf(claim).volume)) return done; // The volume exists and is being bound.
    const storageClass = this.views.classes.get(storageClassOf(claim));
    if (!storageClass) return again(CLASS_COMES_MS); // The binder reports the missing class.
    const problem = findUnsupportedFeature(claim);
    if (problem) return this.#fail(claim, problem);
    const { keepDeleted = 'true' } = storageClass.parameters ?? {};
    if (keepDeleted !== 'true' && keepDeleted !== 'false')
      return this.#fail(claim, 'the parameter keepDeleted must be "true" or "false"');
    const name = claim.metadata.annotations?.[SELECTED_NODE];
    if (!name) return waitsForConsumer(storageClass) ? done : this.#fail(claim, NO_NODE_SELECTED);
    const node = (await client.read('nodes', name))?.object;
    if (!node) return this.#leaveNode(claim, client, `node ${JSON.stringify(name)} no longer exists`);
    const note = noteOf(claim, await readNamespaceUid(claim, client));
    const annotations = { ...note, ...(keepDeleted === 'false' && { [KEEP_DELETED]: keepDeleted }) };
    let path: string;
    try {
      path = await this.directories.create(name, {
        ...directoryOf(claim),
        ...(stackOf(claim) !== undefined && { isOfStack: true }),
      });
    } catch (error) {
      if (error instanceof NodeUnavailableError && isReady(node)) return again(AGENT_STARTS_MS);
      return this.#leaveNode(claim, client, messageOf(error));
    }
    const { reclaimPolicy } = storageClass;
    const volume = directoryVolume(claim, { name: directoryOf(claim).volume, node, path, annotations, reclaimPolicy });
    return this.#publish(claim, volume, client);
  }

  async #publish(claim: PersistentVolumeClaim, volume: Draft, client: ResourceClient): Promise<Outcome> {
    try {
      await client.create(VOLUMES, volume);
    } catch (error) {
      if (!isAlreadyExists(error)) throw error;
    }
    this.recordEvent(
      claim,
      'Normal',
      'ProvisioningSucceeded',
      `Successfully provisioned volume ${volume.metadata.name}`,
    );
    return done;
  }

  #fail(claim: PersistentVolumeClaim, reason: string): Outcome {
    const storageClass = JSON.stringify(storageClassOf(claim));
    const message = `failed to provision volume with StorageClass ${storageClass}: ${reason}`;
    this.recordEvent(claim, 'Warning', 'ProvisioningFailed', message);
    return done;
  }

  /** Removes the selected-node annotation, which makes the scheduler choose a node again. */
  async #leaveNode(claim: PersistentVolumeClaim, client: ResourceClient, reason: string): Promise<Outcome> {
    await client.update<PersistentVolumeClaim>(CLAIMS, keyOfObject(claim), claim.metadata.uid, (stored) => {
      const { [SELECTED_NODE]: _, ...annotations } = stored.metadata.annotations ?? {};
      return { ...stored, metadata: { ...stored.metadata, annotations } };
    });
    return this.#fail(claim, reason);
  }
}

const isReady = ({ status }: KubeObject): boolean =>
  status?.conditions?.some(
    ({ type, status: value }: { type: string; status: string }) => type === 'Ready' && value === 'True',
  ) === true;
