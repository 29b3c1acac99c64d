/**
 * The default admission plugins, in Kubernetes' order. To add one, write a file in `plug-ins/` and add a line here.
 * Each plugin declares the operations, kinds and subresources that it handles, and costs nothing for other writes.
 */
import type { KindCatalog } from '../kinds/kind-catalog.js';
import type { Clock } from '../process/clock.js';
import type { Random } from '../process/random.js';
import type { Turn } from '../process/turn.js';
import type { ResourceCaches } from '../views/resource-cache.js';
import type { PostJson } from '../webhooks/post-json.js';
import { KnownObjects } from './known-objects.js';
import { ObjectAsks } from './object-asks.js';
import type { AdmissionPlugIn } from './plug-in.js';
import type { PlugInChoice } from './plug-in-choice.js';
import { PlugInRehearsal } from './plug-in-rehearsal.js';
import { certificateRequester } from './plug-ins/certificate-requester.js';
import { certificateSubjectRestriction } from './plug-ins/certificate-subject-restriction.js';
import { defaultIngressClass } from './plug-ins/default-ingress-class.js';
import { defaultPriorityClass } from './plug-ins/default-priority-class.js';
import { defaultStorageClass } from './plug-ins/default-storage-class.js';
import { defaultTolerationSeconds } from './plug-ins/default-toleration-seconds.js';
import { deviceAdminAccess } from './plug-ins/device-admin-access.js';
import { disruptionBudgets } from './plug-ins/disruption-budgets.js';
import { limitRanger } from './plug-ins/limit-ranger.js';
import { mutatingAdmissionPolicy } from './plug-ins/mutating-admission-policy.js';
import { mutatingAdmissionWebhook } from './plug-ins/mutating-admission-webhook.js';
import { namespaceLifecycle } from './plug-ins/namespace-lifecycle.js';
import { nodeDeclaredFeatureValidator } from './plug-ins/node-declared-feature-validator.js';
import { nodeRestriction } from './plug-ins/node-restriction.js';
import { persistentVolumeClaimResize } from './plug-ins/persistent-volume-claim-resize.js';
import { podResizeValidator } from './plug-ins/pod-resize-validator.js';
import { podSecurity } from './plug-ins/pod-security.js';
import { podTopologyLabels } from './plug-ins/pod-topology-labels.js';
import { priorityPlugIn } from './plug-ins/priority.js';
import { resourceQuotaPlugIn } from './plug-ins/resource-quota.js';
import { runtimeClassPlugIn } from './plug-ins/runtime-class.js';
import { servedIngress } from './plug-ins/served-ingress.js';
import { serviceAccountPlugIn } from './plug-ins/service-account.js';
import { serviceAllocation } from './plug-ins/service-allocation.js';
import { storageObjectInUseProtection } from './plug-ins/storage-object-in-use-protection.js';
import { storedOnly } from './plug-ins/stored-only.js';
import { taintNodesByCondition } from './plug-ins/taint-nodes-by-condition.js';
import { validatingAdmissionPolicy } from './plug-ins/validating-admission-policy.js';
import { validatingAdmissionWebhook } from './plug-ins/validating-admission-webhook.js';
import { whereEnforced } from './plug-ins/where-enforced.js';
import type { RefusalBook } from './refusal-book.js';
import type { Asks } from './resource-client.js';
import type { Rights } from './rights/process-rights.js';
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
