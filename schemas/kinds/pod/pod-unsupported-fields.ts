/** Finds the settings of a pod or pod template that Troupe does not apply. Pure. */
import { type Limitation, podAnnotationSupport, podFieldSupport, type TypeSupport } from './pod-field-support.js';
import { Path } from './pod-path.js';

export interface UnsupportedField extends Limitation {
  /** Such as `spec.containers[0].securityContext.windowsOptions`. */
  readonly path: string;
}

type TypeName = keyof typeof podFieldSupport;

const CONTAINER = {
  securityContext: 'SecurityContext',
  resources: 'ResourceRequirements',
  lifecycle: 'Lifecycle',
} as const;

/** The fields that contain types with limitations. Every pod write is checked, so the rest is not visited. */
const NESTED: Partial<Record<TypeName, Readonly<Record<string, TypeName>>>> = {
  PodSpec: {
    securityContext: 'PodSecurityContext',
    resources: 'ResourceRequirements',
    initContainers: 'Container',
    containers: 'Container',
    ephemeralContainers: 'EphemeralContainer',
    volumes: 'Volume',
  },
  Container: CONTAINER,
  EphemeralContainer: CONTAINER,
  Lifecycle: { postStart: 'LifecycleHandler', preStop: 'LifecycleHandler' },
  Volume: { emptyDir: 'EmptyDirVolumeSource', projected: 'ProjectedVolumeSource' },
  ProjectedVolumeSource: { sources: 'VolumeProjection' },
};

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null;

/** Charts often write `windowsOptions: {}` for "none". */
const isSet = (value: unknown): boolean => (isObject(value) ? Object.values(value).some(isSet) : Boolean(value));

function visit(found: UnsupportedField[], type: TypeName, value: unknown, path: Path): void {
  if (Array.isArray(value)) return value.forEach((item, i) => visit(found, type, item, path.index(i)));
  if (!isObject(value)) return;
  const { limited }: TypeSupport = podFieldSupport[type];
  const nested = NESTED[type];
  for (const field in value) {
    const child = value[field];
    if (child === undefined || child === null) continue;
    const limitation = limited && Object.hasOwn(limited, field) ? limited[field] : undefined;
    if (limitation && (limitation.concerns ?? isSet)(child))
      found.push({ ...limitation, path: `${path.child(field)}` });
    if (nested && Object.hasOwn(nested, field)) visit(found, nested[field]!, child, path.child(field));
  }
}

/** `template` is the path of a pod template, and absent for a pod. */
export function findUnsupportedFields(pod: unknown, template?: Path): UnsupportedField[] {
  const found: UnsupportedField[] = [];
  if (!isObject(pod)) return found;
  const at = (field: string) => template?.child(field) ?? Path.of(field);
  const annotations = isObject(pod['metadata']) ? pod['metadata']['annotations'] : undefined;
  for (const key in isObject(annotations) ? annotations : {})
    for (const prefix in podAnnotationSupport)
      if (key.startsWith(prefix))
        found.push({ ...podAnnotationSupport[prefix]!, path: `${at('metadata').child('annotations').key(key)}` });
  visit(found, 'PodSpec', pod['spec'], at('spec'));
  return found;
}

const toWarning = ({ path, message }: UnsupportedField): string => `${path}: ${message}`;

export const unsupportedFieldWarnings = (pod: unknown, template?: Path): string[] =>
  findUnsupportedFields(pod, template).map(toWarning);

const WORKLOAD = ['spec', 'template'];

/** The path of the pod or pod template in each built-in kind. */
const POD_AT = new Map<string, readonly string[]>([
  ['v1/Pod', []],
  ['v1/PodTemplate', ['template']],
  ['v1/ReplicationController', WORKLOAD],
  ['apps/v1/DaemonSet', WORKLOAD],
  ['apps/v1/Deployment', WORKLOAD],
  ['apps/v1/ReplicaSet', WORKLOAD],
  ['apps/v1/StatefulSet', WORKLOAD],
  ['batch/v1/Job', WORKLOAD],
  ['batch/v1/CronJob', ['spec', 'jobTemplate', ...WORKLOAD]],
]);

/** Takes any object as the client sent it. Defaulting removes these fields, so later warnings cannot name them. */
export function droppedFieldWarnings(object: unknown): string[] {
  const { apiVersion, kind } = isObject(object) ? object : {};
  const fields = typeof apiVersion === 'string' && typeof kind === 'string' && POD_AT.get(`${apiVersion}/${kind}`);
  if (!fields) return [];
  const pod = fields.reduce((parent, field) => (isObject(parent) ? parent[field] : undefined), object);
  const template = fields.length > 0 ? Path.of(fields.join('.')) : undefined;
  return findUnsupportedFields(pod, template)
    .filter(({ isDropped }) => isDropped)
    .map(toWarning);
}
