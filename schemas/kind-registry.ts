/** All kinds that Troupe serves. */
import { apiVersionOf } from './meta/group-version.js';
import { binding } from './kinds/pod/binding.js';
import { componentStatus } from './kinds/core/component-status.js';
import { configMap } from './kinds/core/config-map.js';
import { controllerRevision } from './kinds/apps/controller-revision.js';
import { cronJob } from './kinds/batch/cron-job.js';
import { csiDriver } from './kinds/storage/csi-driver.js';
import { csiNode } from './kinds/storage/csi-node.js';
import { csiStorageCapacity } from './kinds/storage/csi-storage-capacity.js';
import { daemonSet } from './kinds/apps/daemon-set.js';
import {
  localSubjectAccessReview,
  selfSubjectAccessReview,
  selfSubjectRulesReview,
  subjectAccessReview,
} from './kinds/access/access-review.js';
import {
  mutatingAdmissionPolicyBinding,
  validatingAdmissionPolicyBinding,
} from './kinds/admission/admission-policy-binding.js';
import { apiService } from './kinds/extensions/api-service.js';
import { certificateSigningRequest } from './kinds/access/certificate-signing-request.js';
import { clusterTrustBundle } from './kinds/access/cluster-trust-bundle.js';
import { podCertificateRequest } from './kinds/access/pod-certificate-request.js';
import { storageVersionMigration } from './kinds/extensions/storage-version-migration.js';
import { deviceTaintRule } from './kinds/devices/device-taint-rule.js';
import { deviceClass } from './kinds/devices/device-class.js';
import { metricsKinds } from './kinds/autoscaling/resource-metrics.js';
import { mutatingAdmissionPolicy } from './kinds/admission/mutating-admission-policy.js';
import { resourceClaim } from './kinds/devices/resource-claim.js';
import { resourceClaimTemplate } from './kinds/devices/resource-claim-template.js';
import { resourceSlice } from './kinds/devices/resource-slice.js';
import { clusterRole, role } from './kinds/access/role.js';
import { clusterRoleBinding, roleBinding } from './kinds/access/role-binding.js';
import { tokenReview } from './kinds/access/token-review.js';
import { validatingAdmissionPolicy } from './kinds/admission/validating-admission-policy.js';
import {
  mutatingWebhookConfiguration,
  validatingWebhookConfiguration,
} from './kinds/admission/webhook-configuration.js';
import { customResourceDefinition } from './custom/custom-resource-definition.js';
import { deployment } from './kinds/apps/deployment.js';
import { endpointSlice } from './kinds/networking/endpoint-slice.js';
import { endpoints } from './kinds/networking/endpoints.js';
import { event } from './kinds/core/event.js';
import { eventV1 } from './kinds/core/event-v1.js';
import { flowSchema } from './kinds/flow-control/flow-schema.js';
import { ingress } from './kinds/networking/ingress.js';
import { ingressClass } from './kinds/networking/ingress-class.js';
import { ipAddress, nodePort } from './kinds/networking/ip-address.js';
import { horizontalPodAutoscaler } from './kinds/autoscaling/horizontal-pod-autoscaler.js';
import { horizontalPodAutoscalerV1 } from './kinds/autoscaling/horizontal-pod-autoscaler-v1.js';
import { job } from './kinds/batch/job.js';
import type { KindDefinition } from './kinds/kind.js';
import { lease } from './kinds/core/lease.js';
import { limitRange } from './kinds/core/limit-range.js';
import { namespace } from './kinds/core/namespace.js';
import { networkPolicy } from './kinds/networking/network-policy.js';
import { node } from './kinds/core/node.js';
import { persistentVolumeClaim } from './kinds/storage/persistent-volume-claim.js';
import { persistentVolume } from './kinds/storage/persistent-volume.js';
import { podDisruptionBudget } from './kinds/policy/pod-disruption-budget.js';
import { podTemplate } from './kinds/pod/pod-template.js';
import { pod } from './kinds/pod/pod.js';
import { priorityClass } from './kinds/core/priority-class.js';
import { priorityLevelConfiguration } from './kinds/flow-control/priority-level-configuration.js';
import { replicaSet } from './kinds/apps/replica-set.js';
import { runtimeClass } from './kinds/core/runtime-class.js';
import { replicationController } from './kinds/apps/replication-controller.js';
import { resourceQuota } from './kinds/core/resource-quota.js';
import { secret } from './kinds/core/secret.js';
import { selfSubjectReview } from './kinds/access/self-subject-review.js';
import { serviceAccount } from './kinds/access/service-account.js';
import { serviceCidr } from './kinds/networking/service-cidr.js';
import { service } from './kinds/networking/service.js';
import { statefulSet } from './kinds/apps/stateful-set.js';
import { storageClass } from './kinds/storage/storage-class.js';
import { volumeAttachment } from './kinds/storage/volume-attachment.js';
import { volumeAttributesClass } from './kinds/storage/volume-attributes-class.js';

export interface GroupVersion {
  readonly group: string;
  readonly version: string;
}

/** In discovery's order of groups, and by resource within each. */
export const kinds: readonly KindDefinition[] = [
  binding,
  componentStatus,
  configMap,
  endpoints,
  event,
  limitRange,
  namespace,
  node,
  persistentVolumeClaim,
  persistentVolume,
  pod,
  podTemplate,
  replicationController,
  resourceQuota,
  secret,
  serviceAccount,
  service,
  controllerRevision,
  daemonSet,
  deployment,
  replicaSet,
  statefulSet,
  eventV1,
  selfSubjectReview,
  tokenReview,
  localSubjectAccessReview,
  selfSubjectAccessReview,
  selfSubjectRulesReview,
  subjectAccessReview,
  horizontalPodAutoscaler,
  horizontalPodAutoscalerV1,
  cronJob,
  job,
  certificateSigningRequest,
  clusterTrustBundle,
  podCertificateRequest,
  ingressClass,
  ingress,
  ipAddress,
  networkPolicy,
  serviceCidr,
  podDisruptionBudget,
  clusterRoleBinding,
  clusterRole,
  roleBinding,
  role,
  csiDriver,
  csiNode,
  csiStorageCapacity,
  storageClass,
  volumeAttachment,
  volumeAttributesClass,
  priorityClass,
  lease,
  runtimeClass,
  endpointSlice,
  flowSchema,
  priorityLevelConfiguration,
  apiService,
  customResourceDefinition,
  mutatingAdmissionPolicy,
  mutatingAdmissionPolicyBinding,
  mutatingWebhookConfiguration,
  validatingAdmissionPolicy,
  validatingAdmissionPolicyBinding,
  validatingWebhookConfiguration,
  deviceClass,
  deviceTaintRule,
  resourceClaim,
  resourceClaimTemplate,
  resourceSlice,
  storageVersionMigration,
  ...metricsKinds,
];

/** Troupe's internal kinds. They are stored like the others but not served to clients. */
export const hiddenKinds: readonly KindDefinition[] = [nodePort];

/** The kinds that store their own objects: one per store type. */
export const storedKinds: readonly KindDefinition[] = [
  ...kinds.filter((kind) => kind.stored && !kind.conversion),
  ...hiddenKinds,
];

const byType = new Map([...kinds, ...hiddenKinds].filter((kind) => !kind.conversion).map((kind) => [kind.type, kind]));
const byResource = new Map(kinds.map((kind) => [`${kind.group}/${kind.version}/${kind.plural}`, kind]));
const byGvk = new Map(kinds.map((kind) => [`${kind.group}/${kind.version}/${kind.kind}`, kind]));

/** By actor type: `pods`, `deployments.apps`. */
export function kindByType(type: string): KindDefinition | undefined {
  return byType.get(type);
}

/** Looks up a kind by the plural in its URL. */
export function kindByResource(group: string, version: string, plural: string): KindDefinition | undefined {
  return byResource.get(`${group}/${version}/${plural}`);
}

export function kindByGvk(group: string, version: string, kind: string): KindDefinition | undefined {
  return byGvk.get(`${group}/${version}/${kind}`);
}

/** `v1` → core; `apps/v1` → apps. */
function groupVersionOf(apiVersion: string): GroupVersion {
  const slash = apiVersion.indexOf('/');
  return slash < 0
    ? { group: '', version: apiVersion }
    : { group: apiVersion.slice(0, slash), version: apiVersion.slice(slash + 1) };
}

/** Looks up the kind from an object's apiVersion and kind fields. */
export function kindOfObject(object: { apiVersion?: unknown; kind?: unknown }): KindDefinition | undefined {
  const { apiVersion, kind } = object;
  if (typeof apiVersion !== 'string' || typeof kind !== 'string') return undefined;
  const { group, version } = groupVersionOf(apiVersion);
  return kindByGvk(group, version, kind);
}

const versions = [
  ...new Map(kinds.map((kind) => [apiVersionOf(kind), { group: kind.group, version: kind.version }])).values(),
];

/** Returns each group version once, in discovery order. */
export function groupVersions(): readonly GroupVersion[] {
  return versions;
}
