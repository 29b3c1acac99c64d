/** Creates a pod's claims from their templates, and records their names in its status. */
import type { IResourceClaimTemplateSpec } from '../../../schemas/api/resource-v1.js';
import { generatedClaimOf, podClaimsOf, RESOURCE_CLAIMS } from '../../../schemas/kinds/devices/claims-of-pod.js';
import type { ResourceClaim } from '../../../schemas/kinds/devices/resource-claim.js';
import { controllerRef, keyOf, keyOfObject, type Pod } from '../../../schemas/meta/object.js';
import type { ControllerEvents } from '../../../runtime/reconcile/controller-events.js';
import type { View } from '../../../runtime/views/view.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { isAlreadyExists, isNamespaceTerminating, messageOf } from '../write-errors.js';
import { isDone, ownerOf } from './claim-views.js';

const ENTRY_ANNOTATION = 'resource.kubernetes.io/pod-claim-name';

export type ClaimTemplate = IResourceClaimTemplateSpec;

interface Dependencies {
  readonly client: ResourceClient;
  readonly claims: View<ResourceClaim>;
  readonly templates: View<ClaimTemplate>;
  readonly events: ControllerEvents;
}

/** Idempotent. A claim that is deleted before its pod is done is generated again. */
export async function generateClaims(pod: Pod, deps: Dependencies): Promise<void> {
  if (isDone(pod) || pod.metadata.deletionTimestamp) return;
  const { namespace, uid } = pod.metadata;
  const isOwn = (name: string | undefined) => {
    const claim = name === undefined ? undefined : deps.claims.get(keyOf(namespace, name));
    return claim !== undefined && ownerOf(claim)?.uid === uid;
  };
  const names = new Map<string, string>();
  for (const { entry, name, template } of podClaimsOf(pod)) {
    if (template === undefined || isOwn(name)) continue;
    const generated = generatedClaimOf(pod, entry).name;
    const exists = isOwn(generated) || (await create(pod, entry, template, deps));
    if (exists && generated !== name) names.set(entry, generated);
  }
  if (names.size === 0) return;
  await deps.client.updateStatus<Pod>('pods', keyOfObject(pod), uid, ({ status }) => {
    const others = (status?.resourceClaimStatuses ?? []).filter(({ name }) => !names.has(name));
    const added = [...names].map(([name, resourceClaimName]) => ({ name, resourceClaimName }));
    return { ...status, resourceClaimStatuses: [...others, ...added] };
  });
}

/** Returns whether the claim was created. Throws if it is worth retrying. */
async function create(pod: Pod, entry: string, templateName: string, deps: Dependencies): Promise<boolean> {
  const warn = (reason: string) =>
    deps.events.record(pod, 'Warning', 'FailedResourceClaimCreation', `PodResourceClaim ${entry}: ${reason}`);
  const { namespace } = pod.metadata;
  const template = deps.templates.get(keyOf(namespace, templateName));
  if (!template) {
    warn(`resource claim template "${templateName}" not found`);
    return false;
  }
  const { labels, annotations } = template.metadata ?? {};
  const metadata = {
    ...generatedClaimOf(pod, entry),
    namespace,
    ...(labels && { labels }),
    annotations: { ...annotations, [ENTRY_ANNOTATION]: entry },
    ownerReferences: [controllerRef(pod)],
  };
  const claim = { apiVersion: 'resource.k8s.io/v1', kind: 'ResourceClaim', metadata, spec: template.spec ?? {} };
  try {
    await deps.client.create(RESOURCE_CLAIMS, claim);
    return true;
  } catch (error) {
    if (isNamespaceTerminating(error)) return false;
    // Unless the view shows another owner's claim, an earlier attempt has created this one.
    const isOwn = isAlreadyExists(error) && !deps.claims.get(keyOf(namespace, metadata.name));
    if (!isOwn) warn(`create ResourceClaim ${metadata.name}: ${messageOf(error)}`);
    throw error;
  }
}
