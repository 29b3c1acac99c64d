/**
 * The default admission plugins, in Kubernetes' order. To add one, write a file in `plug-ins/` and add a line here.
 * Each plugin declares the operations, kinds and subresources that it handles, and costs nothing for other writes.
 */
import type { KindCatalog } from '../runtime/kinds/kind-catalog.js';
import type { Clock } from '../runtime/process/clock.js';
import type { Random } from '../runtime/process/random.js';
import type { Turn } from '../runtime/process/turn.js';
import type { ResourceCaches } from '../runtime/views/resource-cache.js';
import type { PostJson } from '../runtime/webhooks/post-json.js';
import { KnownObjects } from '../runtime/writes/known-objects.js';
import { ObjectAsks } from '../runtime/writes/object-asks.js';
import type { AdmissionPlugIn } from '../runtime/writes/plug-in.js';
import type { PlugInChoice } from './plug-in-choice.js';
import { PlugInRehearsal } from './plug-in-rehearsal.js';
import { certificateRequester } from './plugins/certificate-requester.js';
import { certificateSubjectRestriction } from './plugins/certificate-subject-restriction.js';
import { defaultIngressClass } from './plugins/default-ingress-class.js';
import { defaultPriorityClass } from './plugins/default-priority-class.js';
import { defaultStorageClass } from './plugins/default-storage-class.js';
import { defaultTolerationSeconds } from './plugins/default-toleration-seconds.js';
import { deviceAdminAccess } from './plugins/device-admin-access.js';
import { disruptionBudgets } from './plugins/disruption-budgets.js';
import { limitRanger } from './plugins/limit-ranger.js';
import { mutatingAdmissionPolicy } from './plugins/mutating-admission-policy.js';
import { mutatingAdmissionWebhook } from './plugins/mutating-admission-webhook.js';
import { namespaceLifecycle } from './plugins/namespace-lifecycle.js';
import { nodeDeclaredFeatureValidator } from './plugins/node-declared-feature-validator.js';
import { nodeRestriction } from './plugins/node-restriction.js';
import { persistentVolumeClaimResize } from './plugins/persistent-volume-claim-resize.js';
import { podResizeValidator } from './plugins/pod-resize-validator.js';
import { podSecurity } from './plugins/pod-security.js';
import { podTopologyLabels } from './plugins/pod-topology-labels.js';
import { priorityPlugIn } from './plugins/priority.js';
import { resourceQuotaPlugIn } from './plugins/resource-quota.js';
import { runtimeClassPlugIn } from './plugins/runtime-class.js';
import { servedIngress } from './plugins/served-ingress.js';
import { serviceAccountPlugIn } from './plugins/service-account.js';
import { serviceAllocation } from './plugins/service-allocation.js';
import { storageObjectInUseProtection } from './plugins/storage-object-in-use-protection.js';
import { storedOnly } from './plugins/stored-only.js';
import { taintNodesByCondition } from './plugins/taint-nodes-by-condition.js';
import { validatingAdmissionPolicy } from './plugins/validating-admission-policy.js';
import { validatingAdmissionWebhook } from './plugins/validating-admission-webhook.js';
import { whereEnforced } from './plugins/where-enforced.js';
import type { RefusalBook } from '../runtime/writes/refusal-book.js';
import type { Asks } from '../runtime/writes/resource-client.js';
import type { Rights } from './permissions/process-rights.js';
import { WebhookCaller } from './webhooks/webhook-caller.js';

export interface PlugInParts {
  readonly caches: ResourceCaches;
  readonly clock: Clock;
  readonly random: Random;
  readonly turn: Turn;
  readonly kinds: KindCatalog;
  readonly directory: Asks;
  readonly rights: Rights;
  readonly choice?: PlugInChoice | undefined;
  /** Calls a webhook. */
  readonly post: PostJson;
  /** Records what would be denied in a cluster that does not enforce limits and policies yet. */
  readonly refusals?: RefusalBook;
}

export function defaultPlugIns(parts: PlugInParts): readonly AdmissionPlugIn[] {
  const { caches, clock, random, turn, kinds, directory, rights, choice } = parts;
  const known = new KnownObjects(caches);
  const asks = new ObjectAsks({ directory, random, repeats: false }, 'system');
  const webhooks = new WebhookCaller(parts);
  const rehearsal = parts.refusals && new PlugInRehearsal(parts.refusals);
  const enforced = (plugIn: AdmissionPlugIn) => whereEnforced(known, plugIn, rehearsal);
  const all = [
    namespaceLifecycle,
    enforced(limitRanger(caches)),
    certificateRequester,
    serviceAccountPlugIn(known, clock, random),
    enforced(nodeRestriction(known, rights)),
    taintNodesByCondition,
    enforced(podSecurity(caches, clock, choice?.podSecurity)),
    priorityPlugIn(known),
    defaultPriorityClass(known),
    defaultTolerationSeconds,
    defaultStorageClass(known),
    storageObjectInUseProtection,
    persistentVolumeClaimResize(known),
    runtimeClassPlugIn(known),
    certificateSubjectRestriction,
    defaultIngressClass(known),
    podTopologyLabels(known),
    nodeDeclaredFeatureValidator(known),
    podResizeValidator(known),
    deviceAdminAccess(known),
    storedOnly(known),
    servedIngress(known),
    enforced(mutatingAdmissionPolicy(caches, { known, kinds, rights, turn })),
    enforced(mutatingAdmissionWebhook({ caches, known, kinds, rights }, webhooks)),
    enforced(validatingAdmissionPolicy(caches, { known, kinds, rights, turn })),
    enforced(validatingAdmissionWebhook({ caches, known, kinds, rights }, webhooks)),
    serviceAllocation(caches, random),
    disruptionBudgets(caches, clock),
    enforced(resourceQuotaPlugIn(caches, asks, choice?.limitedResources)),
  ];
  return choice?.arranged(all, { known, kinds, clock, rights }) ?? all;
}
