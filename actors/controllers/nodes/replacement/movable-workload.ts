/** Decides whether a pod may be replaced before its toleration ends, while it may still be running. */
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import { NO_SPARE_ANNOTATION } from '../../../../schemas/kinds/pod/spares.js';
import {
  controllerOf,
  keyOf,
  type KubeObject,
  type Pod,
  type PodSpec,
  type Taint,
} from '../../../../schemas/meta/object.js';
import { tolerates } from '../../../../schemas/meta/tolerations.js';
import type { PodItem } from '../../pod-view.js';
import { refusalOf } from '../healing/healing-views.js';
import { findSpecRefusal } from '../healing/spare-draft.js';
import { ownerTypeOf } from '../sites/replaceable.js';

/** What the admission plugin DefaultTolerationSeconds gives a pod. */
const DEFAULT_TOLERATION_SECONDS = 300;

/** Returns the pod's ReplicaSet or ReplicationController. */
export async function readOwner(pod: PodItem, client: ResourceClient): Promise<KubeObject | undefined> {
  const type = ownerTypeOf(pod);
  const owner = type ? (await client.read(type, keyOf(pod.namespace, pod.controller!.name)))?.object : undefined;
  return owner?.metadata.uid === pod.controller?.uid ? owner : undefined;
}

/** An explicit toleration of 300 s looks like the default, but it is in the template too. So pods need no mark. */
function hasExplicitToleration(pod: PodSpec, template: PodSpec | undefined, taint: Taint): boolean {
  if (template?.tolerations?.some((each) => tolerates(each, taint))) return true;
  const own = pod.tolerations?.find((each) => tolerates(each, taint));
  return own !== undefined && own.tolerationSeconds !== DEFAULT_TOLERATION_SECONDS;
}

async function allowsTwoCopies(owner: KubeObject, client: ResourceClient): Promise<boolean> {
  const parent = controllerOf(owner);
  if (parent?.kind !== 'Deployment') return refusalOf(owner) === undefined;
  const deployment = await client.read('deployments.apps', keyOf(owner.metadata.namespace, parent.name));
  return deployment !== undefined && refusalOf(deployment.object) === undefined;
}

/** Applies the rules for spares, and the pod's toleration of its node's `taint`. Returns the pod if it may move. */
export async function readMovable(item: PodItem, taint: Taint, client: ResourceClient): Promise<Pod | undefined> {
  const pod = (await client.read('pods', item.key))?.object as Pod | undefined;
  if (pod?.metadata.uid !== item.uid || findSpecRefusal(pod.spec) !== undefined) return undefined;
  if (pod.metadata.annotations?.[NO_SPARE_ANNOTATION] !== undefined) return undefined;
  const owner = await readOwner(item, client);
  if (!owner || hasExplicitToleration(pod.spec, owner['spec']?.template?.spec, taint)) return undefined;
  return (await allowsTwoCopies(owner, client)) ? pod : undefined;
}
