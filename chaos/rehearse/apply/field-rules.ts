/**
 * Judges the changed fields of an object. A field is harmless, or a run shows its effect, or it is untried: only real
 * containers would show that. A change that can affect other workloads in unknown ways is a doubt. Pure.
 */
import { keyOfObject, type KubeObject } from '../../../schemas/meta/object.js';
import { idOf } from '../../../simulator/rehearsal/model/cluster-copy.js';
import { type Doubt, doubt } from '../../../simulator/rehearsal/model/doubts.js';
import { containersOf, templateOf } from '../../../simulator/rehearsal/model/templates.js';
import { type ChangedField, describeField, isWithin } from './changed-fields.js';
import type { CustomChanges } from './custom-changes.js';

export interface Judgement {
  readonly untried: readonly string[];
  readonly doubts: readonly Doubt[];
}

const HARMLESS: Judgement = { untried: [], doubts: [] };

/** The prefixes of annotations that only describe an object, or only start a rollout. */
const DESCRIPTIVE_ANNOTATIONS = [
  'checksum',
  'helm.sh/',
  'meta.helm.sh/',
  'kubectl.kubernetes.io/',
  'kubernetes.io/change-cause',
  'kubernetes.io/description',
  'deployment.kubernetes.io/',
  'deprecated.daemonset.',
  'controller-gen.kubebuilder.io/',
  'argocd.argoproj.io/tracking-id',
];
/** The labels that only say what has installed an object. */
const RELEASE_LABEL =
  /^(helm\.sh\/|app\.kubernetes\.io\/(version|managed-by)$|chart$|heritage$|\w+\.toolkit\.fluxcd\.io\/)/;
/** The labels that Kubernetes' or Troupe's own controllers may read. */
const SYSTEM_LABEL = /^(?!app\.)([^/]*\.)?(kubernetes\.io|troupe\.dev)\//;

const PLACEMENT = [
  'nodeName',
  'nodeSelector',
  'affinity',
  'tolerations',
  'topologySpreadConstraints',
  'priorityClassName',
];
const REQUESTS = ['containers[].resources.requests', 'initContainers[].resources.requests'];
const ROLLOUT =
  `replicas selector strategy updateStrategy minReadySeconds paused progressDeadlineSeconds revisionHistoryLimit
  podManagementPolicy ordinals template.metadata.labels`.split(/\s+/);
const WORKLOAD_FIELDS = [
  ...ROLLOUT.map((name) => `spec.${name}`),
  ...[...PLACEMENT, ...REQUESTS].map((name) => `spec.template.spec.${name}`),
];
const WORKLOADS = ['Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet', 'ReplicationController', 'Job'];

/** The fields whose whole effect a run shows, by kind. */
const SIMULATED: Readonly<Record<string, readonly string[]>> = {
  ...Object.fromEntries(WORKLOADS.map((kind) => [kind, WORKLOAD_FIELDS])),
  PodDisruptionBudget: ['spec'],
};

const ACCESS = ['ServiceAccount', 'Role', 'RoleBinding', 'ClusterRole', 'ClusterRoleBinding'];
/** Nothing that works now depends on a new object of these kinds, or a run shows how. */
const HARMLESS_WHEN_NEW = [
  ...ACCESS,
  ...`Namespace ConfigMap Service PodDisruptionBudget PersistentVolume PersistentVolumeClaim PriorityClass RuntimeClass
    CustomResourceDefinition`.split(/\s+/),
];
/** A change to these kinds affects only the application that they belong to. */
const LOCAL = [
  ...WORKLOADS,
  ...ACCESS,
  ...`Pod CronJob Namespace ConfigMap Service Ingress IngressClass PodDisruptionBudget HorizontalPodAutoscaler
    CustomResourceDefinition`.split(/\s+/),
];

function isDescriptive({ path }: ChangedField): boolean {
  const [parent, name = ''] = path.slice(-2);
  return parent === 'annotations' && DESCRIPTIVE_ANNOTATIONS.some((prefix) => name.startsWith(prefix));
}

/** The worker finds what selects the labels of pods and namespaces. Those of nodes and roles can change permissions. */
function isPlainLabel({ kind }: KubeObject, field: ChangedField): boolean {
  const isAggregation = kind === 'ClusterRole' && field.path.at(-1)!.includes('aggregate');
  const paths = [
    'metadata.labels',
    'spec.jobTemplate.metadata.labels',
    'spec.jobTemplate.spec.template.metadata.labels',
  ];
  return isWithin(field, paths) && kind !== 'Node' && !isAggregation && !SYSTEM_LABEL.test(field.path.at(-1)!);
}

export const isHarmless = (object: KubeObject, field: ChangedField): boolean =>
  isDescriptive(field) || isPlainLabel(object, field);

/** A schema has too many fields to list, and a pod template's path is the same for all. */
function nameOf({ kind }: KubeObject, field: ChangedField): string {
  if (kind === 'CustomResourceDefinition') return describeField({ path: field.path.slice(0, 3), value: true });
  return describeField(field).replace(/^spec\.(jobTemplate\.spec\.)?template\.spec\./, '');
}

export function doubtOfObject(object: KubeObject, what: string): Doubt {
  const key = keyOfObject(object);
  const text = `the effect of ${object.kind} ${key} is not simulated (${what})`;
  return object.kind === 'NetworkPolicy' ? doubt('network-policy', key, text) : doubt('object', idOf(object), text);
}

/** Without such a webhook's answer, the API server goes on. */
const hasOnlyOptionalWebhooks = ({ webhooks }: KubeObject): boolean =>
  Array.isArray(webhooks) && webhooks.every(({ failurePolicy }) => failurePolicy === 'Ignore');

const isLocal = (object: KubeObject): boolean => LOCAL.includes(object.kind) || hasOnlyOptionalWebhooks(object);

export const listImages = (object: KubeObject): string[] =>
  containersOf(templateOf(object)).map(({ name, image }) => `containers[${name}].image (${image})`);

export function judgeCreation(object: KubeObject): Judgement {
  if (HARMLESS_WHEN_NEW.includes(object.kind)) return HARMLESS;
  if (!isLocal(object)) return { untried: [], doubts: [doubtOfObject(object, 'it is new')] };
  return { untried: ['all settings (it is new)', ...listImages(object)], doubts: [] };
}

export function judgeUpdate(object: KubeObject, old: KubeObject, fields: readonly ChangedField[]): Judgement {
  const open = fields.filter((field) => !isHarmless(object, field) && !isWithin(field, SIMULATED[object.kind] ?? []));
  if (open.length === 0) return HARMLESS;
  const names = [...new Set(open.map((field) => nameOf(object, field)))];
  const isOwned = open.some((field) => isWithin(field, ['metadata.ownerReferences']));
  if (isLocal(object) && !isOwned && !dropsServedVersion(object, old)) return { untried: names, doubts: [] };
  return { untried: [], doubts: [doubtOfObject(object, `changed: ${names.join(', ')}`)] };
}

/** Operators select their custom resources by labels, in ways that are not known here. */
export function judgeCustomUpdate(object: KubeObject, { changed, absent }: CustomChanges): Judgement {
  const isLabel = (field: ChangedField): boolean => isWithin(field, ['metadata.labels']);
  const matters = (field: ChangedField): boolean =>
    !isDescriptive(field) && !(isLabel(field) && RELEASE_LABEL.test(field.path.at(-1)!));
  const { true: labels = [], false: others = [] } = Object.groupBy(changed.filter(matters), (it) => `${isLabel(it)}`);
  const untried = [
    ...labels.map(describeField),
    ...absent.filter(matters).map((field) => `${describeField({ ...field, value: true })} (removed, or a default)`),
  ];
  const names = [...new Set(others.map(describeField))];
  return { untried, doubts: names.length > 0 ? [doubtOfObject(object, `changed: ${names.join(', ')}`)] : [] };
}

function dropsServedVersion(object: KubeObject, old: KubeObject): boolean {
  const servedOf = ({ spec }: KubeObject): string[] =>
    (spec.versions as { name: string; served: boolean }[]).filter(({ served }) => served).map(({ name }) => name);
  return object.kind === 'CustomResourceDefinition' && servedOf(old).some((name) => !servedOf(object).includes(name));
}
