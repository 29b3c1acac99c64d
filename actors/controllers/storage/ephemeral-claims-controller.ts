/**
 * Creates the claims for generic ephemeral volumes. Each is owned by its pod and deleted with it:
 * https://kubernetes.io/docs/concepts/storage/ephemeral-volumes/#generic-ephemeral-volumes.
 */
import { claimNameOf } from '../../../schemas/kinds/pod/pod-claims.js';
import {
  controllerOf,
  controllerRef,
  keyOf,
  keyOfObject,
  type ObjectKey,
  type Pod,
  type OwnershipInfo,
  type Volume,
} from '../../../schemas/meta/object.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { type Controller, type ControllerContext, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import { podsHome } from '../../../runtime/shards/ranking.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import { objectsView } from '../object-view.js';
import { isAlreadyExists, isNamespaceTerminating, messageOf } from '../write-errors.js';

const CLAIMS = 'persistentvolumeclaims';

const ephemeralOf = ({ spec }: Pod): Volume[] => (spec.volumes ?? []).filter(({ ephemeral }) => ephemeral);
const claimKeyOf = (pod: Pod, volume: Volume): ObjectKey => keyOf(pod.metadata.namespace, claimNameOf(pod, volume)!);

/** Only pods with ephemeral volumes. The `claim` index uses each claim's key, whether or not the claim exists yet. */
const podsView: ViewSpec<Pod> = {
  type: 'pods',
  project(object) {
    const pod = object as Pod;
    return pod.metadata.deletionTimestamp || ephemeralOf(pod).length === 0 ? undefined : pod;
  },
  indexes: { claim: (pod) => ephemeralOf(pod).map((volume) => claimKeyOf(pod, volume)) },
};

export class EphemeralClaimsController implements Controller {
  readonly name = 'ephemeral-volume-controller';
  readonly component = 'ephemeral_volume';
  readonly home = podsHome;
  readonly concurrency = 10;
  #context!: ControllerContext;
  #pods!: View<Pod>;
  #claims!: View<OwnershipInfo>;

  async start(context: ControllerContext): Promise<void> {
    const { views } = context;
    this.#context = context;
    [this.#pods, this.#claims] = await Promise.all([views.of(podsView), views.of(objectsView(CLAIMS))]);
    context.watch(this.#pods, (_, key) => [key]);
    context.watch(this.#claims, (_, key) => [...this.#pods.by('claim', key)].map(keyOfObject));
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const pod = this.#pods.get(key);
    if (!pod) return done;
    for (const volume of ephemeralOf(pod)) {
      const claimKey = claimKeyOf(pod, volume);
      const claim = this.#claims.get(claimKey);
      if (!claim) await this.#create(pod, volume, client);
      else if (controllerOf({ metadata: claim })?.uid !== pod.metadata.uid) {
        this.#warn(pod, volume, `PVC ${claimKey} was not created for pod ${key} (pod is not owner)`);
      }
    }
    return done;
  }

  async #create(pod: Pod, volume: Volume, client: ResourceClient): Promise<void> {
    const { metadata: { labels, annotations } = {}, spec } = volume.ephemeral!.volumeClaimTemplate!;
    const { namespace } = pod.metadata;
    const name = claimNameOf(pod, volume)!;
    const copied = { ...(labels && { labels }), ...(annotations && { annotations }) };
    const metadata = { name, namespace, ...copied, ownerReferences: [controllerRef(pod)] };
    try {
      await client.create(CLAIMS, { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, spec });
    } catch (error) {
      if (isNamespaceTerminating(error)) return;
      // An existing claim will appear in the view, and its owner is checked then.
      if (!isAlreadyExists(error)) this.#warn(pod, volume, `create PVC ${name}: ${messageOf(error)}`);
      throw error;
    }
  }

  #warn(pod: Pod, volume: Volume, reason: string): void {
    this.#context.events.record(pod, 'Warning', 'FailedBinding', `ephemeral volume ${volume.name}: ${reason}`);
  }
}
