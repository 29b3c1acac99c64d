/** Handles a claim that no volume matches, by requesting a volume from the provisioner of its class. */
import { namesClass, storageClassOf } from '../../../schemas/kinds/pod/claim-spec.js';
import { DIRECTORY_PROVISIONER } from '../../../schemas/kinds/storage/directory-volumes.js';
import { defaultClassOf, waitsForConsumer } from '../../../schemas/kinds/storage/storage-class.js';
import { PROVISIONER, SELECTED_NODE } from '../../../schemas/kinds/storage/volume-annotations.js';
import { keyOfObject, type PersistentVolumeClaim, type StorageClass } from '../../../schemas/meta/object.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { withAnnotations } from './volume-binding.js';
import { CLAIMS, CLASSES, type StorageViews } from './volume-views.js';

/** The annotations that provisioners watch: the current name and the deprecated one. */
const CALLS = [PROVISIONER, 'volume.beta.kubernetes.io/storage-provisioner'];
/** The provisioner of classes whose volumes are created manually. */
const NOBODY = 'kubernetes.io/no-provisioner';

const NO_CLASS = 'no persistent volumes available for this claim and no storage class is set';
const NO_CONSUMER = 'waiting for first consumer to be created before binding';

const waitingFor = (provisioner: string) =>
  `Waiting for a volume to be created either by the external provisioner '${provisioner}' or manually by the system administrator. If volume creation is delayed, please verify that the provisioner is running and correctly registered.`;

/** Records an event. */
export type RecordClaimEvent = (
  claim: PersistentVolumeClaim,
  type: 'Normal' | 'Warning',
  reason: string,
  message: string,
) => void;

export class ClaimProvisioning {
  constructor(
    private readonly views: StorageViews,
    private readonly recordEvent: RecordClaimEvent,
  ) {}

  /** Falls back to the store if the view lacks the class, because the class may require waiting for the scheduler. */
  async classOf(claim: PersistentVolumeClaim, client: ResourceClient): Promise<StorageClass | undefined> {
    const name = storageClassOf(claim);
    if (name === '') return undefined;
    return this.views.classes.get(name) ?? ((await client.read(CLASSES, name))?.object as StorageClass | undefined);
  }

  async request(
    claim: PersistentVolumeClaim,
    storageClass: StorageClass | undefined,
    client: ResourceClient,
  ): Promise<void> {
    const name = storageClassOf(claim);
    if (name === '') return this.#assignDefaultClass(claim, client);
    if (waitsForConsumer(storageClass) && !claim.metadata.annotations?.[SELECTED_NODE]) {
      return this.recordEvent(claim, 'Normal', 'WaitForFirstConsumer', NO_CONSUMER);
    }
    const { provisioner = NOBODY } = storageClass ?? {};
    if (provisioner !== NOBODY) return this.#callProvisioner(claim, provisioner, client);
    const reason = storageClass
      ? `no volume plugin matched name: ${NOBODY}`
      : `storageclass.storage.k8s.io ${JSON.stringify(name)} not found`;
    this.recordEvent(claim, 'Warning', 'ProvisioningFailed', reason);
  }

  /** Assigns the default class, which may have been created after the claim. */
  async #assignDefaultClass(claim: PersistentVolumeClaim, client: ResourceClient): Promise<void> {
    const classes = Array.from(this.views.classes.all(), ([, storageClass]) => storageClass);
    const storageClass = namesClass(claim) ? undefined : defaultClassOf(classes);
    if (!storageClass) return this.recordEvent(claim, 'Normal', 'FailedBinding', NO_CLASS);
    const storageClassName = storageClass.metadata.name;
    await this.#update(claim, client, (stored) =>
      namesClass(stored) ? undefined : { ...stored, spec: { ...stored.spec, storageClassName } },
    );
  }

  async #callProvisioner(claim: PersistentVolumeClaim, provisioner: string, client: ResourceClient): Promise<void> {
    const annotations = Object.fromEntries(CALLS.map((name) => [name, provisioner]));
    await this.#update(claim, client, (stored) => withAnnotations(stored, annotations));
    if (provisioner === DIRECTORY_PROVISIONER) return; // The built-in provisioner records its own events.
    this.recordEvent(claim, 'Normal', 'ExternalProvisioning', waitingFor(provisioner));
  }

  async #update(
    claim: PersistentVolumeClaim,
    client: ResourceClient,
    change: (stored: PersistentVolumeClaim) => PersistentVolumeClaim | undefined,
  ): Promise<void> {
    await client.update(CLAIMS, keyOfObject(claim), claim.metadata.uid, change);
  }
}
