/** Finds the nodes that pull images in advance, and writes a workload's image requests to its pods. */
import type { ControllerEvents } from '../../../../runtime/reconcile/controller-events.js';
import type { ControllerContext } from '../../../../runtime/reconcile/controller.js';
import type { View } from '../../../../runtime/views/view.js';
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import { DEFAULT_SERVICE_ACCOUNT } from '../../../../schemas/kinds/core/bootstrap-objects.js';
import {
  type Container,
  keyOf,
  type KubeObject,
  type Pod,
  type PodSpec,
  type PodTemplateSpec,
  type ServiceAccount,
} from '../../../../schemas/meta/object.js';
import {
  imageList,
  type ImageRequest,
  pullableImages,
  REQUEST_ANNOTATION,
} from '../../../../schemas/sites/image-pulls.js';
import { nodesView } from '../../node-view.js';
import type { PodItem } from '../../pod-view.js';
import { type ObjectWrite, writeObjects } from '../object-write.js';
import { podOf } from '../pod-draft.js';
import { type PullPlan, templateId } from './pull-plan.js';

/** Returns a set of node names that stays up to date. All owners are reconciled when a node leaves it. */
export async function followPrePullNodes(
  { views, watchChanges }: ControllerContext,
  owners: View<unknown>,
): Promise<ReadonlySet<string>> {
  const nodes = await views.of(nodesView);
  const names = new Set<string>();
  for (const [name, { prePulls }] of nodes.all()) if (prePulls) names.add(name);
  watchChanges(nodes, ({ key, after }) => {
    if (after?.prePulls) names.add(key);
    else if (names.delete(key)) return [...owners.all()].map(([owner]) => owner);
    return [];
  });
  return names;
}

/** Null removes the annotation. */
export const annotatePod = (patch: PodItem, key: string, value: string | null): ObjectWrite => ({
  type: 'pods',
  patch,
  by: { metadata: { annotations: { [key]: value } } },
});

/** Idempotent. Rejects with the first failed write. */
export async function writeImageRequests(
  client: ResourceClient,
  events: ControllerEvents,
  owner: KubeObject,
  { template, unrequested, failed, withdrawn }: PullPlan,
): Promise<void> {
  const annotateAll = (pods: readonly PodItem[], value: string | null) =>
    writeObjects(
      client,
      pods.map((pod) => annotatePod(pod, REQUEST_ANNOTATION, value)),
    );
  await annotateAll(withdrawn, null);
  if (unrequested.length + failed.length === 0) return;
  const spec = await admittedSpec(client, owner, template);
  const secrets = (spec.imagePullSecrets ?? []).flatMap(({ name }) => name || []);
  const request: ImageRequest = { images: pullableImages(spec), secrets, template: templateId(template) };
  const text = JSON.stringify(request);
  await annotateAll([...unrequested, ...failed.filter(({ pull }) => pull?.request !== text)], text);
  if (unrequested.length === 0) return;
  const message = `Pods in sites keep running until their nodes have pulled ${imageList(request.images)}`;
  events.record(owner, 'Normal', 'PullingImages', message);
}

/**
 * Returns the spec that a new pod would get, because admission may add pull secrets, inject containers or redirect
 * images to a mirror. The dry run can fail although the later create succeeds, for example while the old pods use up a
 * quota. Then only the service account's pull secrets are added.
 */
async function admittedSpec(client: ResourceClient, owner: KubeObject, template: PodTemplateSpec): Promise<PodSpec> {
  const { spec = { containers: [] } } = template;
  // A StatefulSet's template lacks the volumes of its claims.
  const unmounted = (containers: readonly Container[] = []) =>
    containers.map(({ volumeMounts: _mounts, volumeDevices: _devices, ...rest }) => rest);
  const trial = { ...spec, containers: unmounted(spec.containers), initContainers: unmounted(spec.initContainers) };
  try {
    const draft = podOf(owner, { template: { ...template, spec: trial } }, '');
    return ((await client.create('pods', draft, { dryRun: true })).stored.object as Pod).spec;
  } catch {
    if (spec.imagePullSecrets?.length) return spec;
    const key = keyOf(owner.metadata.namespace, spec.serviceAccountName || DEFAULT_SERVICE_ACCOUNT);
    const account = (await client.read('serviceaccounts', key))?.object as ServiceAccount | undefined;
    return { ...spec, imagePullSecrets: account?.imagePullSecrets };
  }
}
