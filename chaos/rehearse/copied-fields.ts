/** The types and fields that a copy keeps. Everything else may hold a secret, and is left out. */
import { ENFORCED } from '../../schemas/kinds/core/enforcement.js';
import { FAST_REPLACEMENT } from '../../schemas/kinds/core/node-failure.js';
import { NO_SPARE_ANNOTATION } from '../../schemas/kinds/pod/spares.js';

/** `true` keeps a whole value. A shape applies to each item of a list. */
export type Shape = true | 'template' | { readonly [field: string]: Shape };

const keep = (names: string): Record<string, Shape> =>
  Object.fromEntries(names.split(/\s+/).map((name) => [name, true]));

/** Those that controllers and the scheduler read, and those that say what Helm would delete. */
const annotations = keep(`meta.helm.sh/release-name meta.helm.sh/release-namespace helm.sh/resource-policy
  ${ENFORCED.annotation} kubernetes.io/config.mirror controller.kubernetes.io/pod-deletion-cost
  deployment.kubernetes.io/revision deployment.kubernetes.io/desired-replicas deployment.kubernetes.io/max-replicas
  deprecated.daemonset.template.generation batch.kubernetes.io/job-completion-index
  batch.kubernetes.io/job-index-failure-count pv.kubernetes.io/bind-completed pv.kubernetes.io/bound-by-controller
  pv.kubernetes.io/provisioned-by volume.kubernetes.io/selected-node volume.kubernetes.io/storage-provisioner
  volume.beta.kubernetes.io/storage-class storageclass.kubernetes.io/is-default-class
  scheduling.troupe.dev/pod-group-min stack.troupe.dev/data-node stack.troupe.dev/image-volumes
  stack.troupe.dev/single-replica stack.troupe.dev/run-once stack.troupe.dev/completed-pods
  ${FAST_REPLACEMENT.annotation} ${NO_SPARE_ANNOTATION}`);

export const METADATA = {
  ...keep(`name generateName namespace uid generation creationTimestamp deletionTimestamp deletionGracePeriodSeconds
    labels ownerReferences finalizers`),
  annotations,
};

const conditions = keep('type status reason lastTransitionTime lastUpdateTime');
const securityContext = keep(`privileged capabilities allowPrivilegeEscalation runAsUser runAsNonRoot seccompProfile
  appArmorProfile seLinuxOptions procMount sysctls`);
const container = {
  ...keep('name image resources ports restartPolicy'),
  securityContext,
  volumeMounts: keep('name mountPath readOnly'),
};
const claim = { metadata: METADATA, spec: true } as const;
const podSpec = {
  ...keep(`nodeName nodeSelector affinity tolerations topologySpreadConstraints schedulerName schedulingGates priority
    priorityClassName preemptionPolicy runtimeClassName overhead resources resourceClaims readinessGates restartPolicy
    terminationGracePeriodSeconds activeDeadlineSeconds serviceAccountName hostNetwork hostPID hostIPC hostUsers hostname
    subdomain os`),
  securityContext,
  containers: container,
  initContainers: container,
  // The other kinds of volumes default to emptyDir.
  volumes: { ...keep('name persistentVolumeClaim hostPath nfs image'), ephemeral: { volumeClaimTemplate: claim } },
};

/** Troupe replaces a StatefulSet's outdated pod depending on why it waits. */
const containerStatus = { name: true, state: { waiting: keep('reason') } } as const;
const podStatus = {
  ...keep('phase startTime qosClass nominatedNodeName'),
  conditions,
  containerStatuses: containerStatus,
  initContainerStatuses: containerStatus,
};

export const TEMPLATE = { $patch: true, metadata: METADATA, spec: podSpec } as const;

const workload: Shape = {
  spec: {
    ...keep(`replicas selector strategy updateStrategy minReadySeconds paused progressDeadlineSeconds serviceName
      revisionHistoryLimit podManagementPolicy ordinals persistentVolumeClaimRetentionPolicy parallelism completions
      completionMode backoffLimit backoffLimitPerIndex maxFailedIndexes podFailurePolicy podReplacementPolicy
      successPolicy suspend manualSelector managedBy`),
    template: 'template',
    volumeClaimTemplates: claim,
  },
  status: {
    ...keep(`observedGeneration replicas readyReplicas availableReplicas unavailableReplicas updatedReplicas
      fullyLabeledReplicas terminatingReplicas currentReplicas currentRevision updateRevision collisionCount
      desiredNumberScheduled currentNumberScheduled updatedNumberScheduled numberReady numberAvailable numberMisscheduled
      active ready succeeded failed startTime completionTime completedIndexes failedIndexes uncountedTerminatedPods`),
    conditions,
  },
};
const match = keep('rules resourceRules namespaceSelector objectSelector failurePolicy');
const backend = keep('service');
const peers = keep('podSelector namespaceSelector');

/** By type, besides METADATA. */
export const COPIED_FIELDS: Readonly<Record<string, Readonly<Record<string, Shape>>>> = {
  nodes: {
    spec: keep('taints unschedulable'),
    status: { ...keep('capacity allocatable declaredFeatures'), nodeInfo: keep('containerRuntimeVersion'), conditions },
  },
  namespaces: { spec: true, status: keep('phase') },
  pods: { spec: podSpec, status: podStatus },
  'deployments.apps': workload,
  'replicasets.apps': workload,
  'statefulsets.apps': workload,
  'daemonsets.apps': workload,
  replicationcontrollers: workload,
  'jobs.batch': workload,
  'controllerrevisions.apps': { revision: true, data: { spec: { template: 'template' } } },
  'poddisruptionbudgets.policy': {
    spec: true,
    status: keep('observedGeneration disruptedPods disruptionsAllowed currentHealthy desiredHealthy expectedPods'),
  },
  persistentvolumeclaims: { spec: true, status: keep('phase accessModes capacity') },
  persistentvolumes: {
    spec: {
      ...keep('capacity accessModes claimRef nodeAffinity storageClassName volumeMode persistentVolumeReclaimPolicy'),
      csi: keep('driver'),
    },
    status: keep('phase'),
  },
  'storageclasses.storage.k8s.io': keep('provisioner volumeBindingMode allowedTopologies allowVolumeExpansion'),
  'csidrivers.storage.k8s.io': { spec: keep('attachRequired') },
  'csinodes.storage.k8s.io': { spec: true },
  'priorityclasses.scheduling.k8s.io': keep('value globalDefault preemptionPolicy'),
  'runtimeclasses.node.k8s.io': keep('handler overhead scheduling'),
  resourcequotas: keep('spec status'),
  limitranges: { spec: true },
  serviceaccounts: {},
  configmaps: {},
  services: {
    spec: { ...keep('type selector internalTrafficPolicy'), ports: keep('name port targetPort protocol nodePort') },
  },
  'ingresses.networking.k8s.io': {
    spec: { ingressClassName: true, defaultBackend: backend, rules: { http: { paths: { backend } } } },
  },
  'ingressclasses.networking.k8s.io': {},
  'horizontalpodautoscalers.autoscaling': { spec: keep('scaleTargetRef') },
  'networkpolicies.networking.k8s.io': { spec: { podSelector: true, ingress: { from: peers }, egress: { to: peers } } },
  'mutatingwebhookconfigurations.admissionregistration.k8s.io': { webhooks: match },
  'validatingwebhookconfigurations.admissionregistration.k8s.io': { webhooks: match },
  'mutatingadmissionpolicies.admissionregistration.k8s.io': { spec: { matchConstraints: match } },
  'validatingadmissionpolicies.admissionregistration.k8s.io': { spec: { matchConstraints: match } },
};
