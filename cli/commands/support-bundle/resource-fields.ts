/**
 * The resources in a bundle, and their fields. Annotations, commands, arguments, environment values, probes and
 * termination messages are left out, because users put credentials there.
 */
import { within } from './pick-fields.js';

export interface CollectedResource {
  readonly path: string;
  /** Absent if the resource is read only to learn what must be redacted. */
  readonly fields?: readonly string[];
  /** Fields whose values are redacted wherever a message or a log quotes them. */
  readonly secrets?: readonly string[];
}

export const METADATA = within(
  'metadata',
  'name namespace uid labels generation creationTimestamp deletionTimestamp finalizers ownerReferences',
);

const containers = (parent: string, names: string): string[] =>
  ['containers', 'initContainers', 'ephemeralContainers'].flatMap((list) => within(`${parent}.${list}`, names));

const podSpec = (parent: string): string[] => [
  ...within(parent, 'nodeName nodeSelector tolerations hostNetwork dnsPolicy restartPolicy priorityClassName'),
  ...within(`${parent}.volumes`, 'name emptyDir hostPath persistentVolumeClaim'),
  ...containers(parent, 'name image ports resources securityContext env.name volumeMounts'),
];

const podSecrets = (parent: string): string[] => containers(parent, 'env.value command args');

const containerStatuses = ['containerStatuses', 'initContainerStatuses'].flatMap((list) => [
  ...within(`status.${list}`, 'name image ready restartCount'),
  ...['state', 'lastState'].flatMap((state) => [
    ...within(`status.${list}.${state}`, 'running waiting'),
    ...within(`status.${list}.${state}.terminated`, 'reason exitCode signal startedAt finishedAt'),
  ]),
]);

const workload = (path: string): CollectedResource => ({
  path,
  fields: ['spec.replicas', 'spec.selector', ...podSpec('spec.template.spec'), 'status'],
  secrets: podSecrets('spec.template.spec'),
});

export const collectedResources: readonly CollectedResource[] = [
  { path: '/api/v1/nodes', fields: ['spec', 'status'] },
  { path: '/api/v1/namespaces', fields: ['status'] },
  {
    path: '/api/v1/pods',
    fields: [
      ...podSpec('spec'),
      ...within('status', 'phase reason message conditions podIPs hostIP qosClass startTime'),
      ...containerStatuses,
    ],
    secrets: podSecrets('spec'),
  },
  ...['deployments', 'statefulsets', 'daemonsets'].map((plural) => workload(`/apis/apps/v1/${plural}`)),
  workload('/apis/batch/v1/jobs'),
  { path: '/api/v1/services', fields: ['spec', 'status'] },
  { path: '/apis/discovery.k8s.io/v1/endpointslices', fields: ['addressType', 'endpoints', 'ports'] },
  { path: '/apis/networking.k8s.io/v1/networkpolicies', fields: ['spec'] },
  { path: '/apis/networking.k8s.io/v1/ingresses', fields: ['spec', 'status'] },
  {
    path: '/api/v1/persistentvolumeclaims',
    fields: [...within('spec', 'accessModes resources storageClassName volumeName'), 'status'],
  },
  {
    path: '/api/v1/events',
    fields: within('', 'type reason message count firstTimestamp lastTimestamp eventTime involvedObject source'),
  },
  {
    path: '/apis/helm.troupe.dev/v1/helmcharts',
    fields: within(
      '',
      'spec.chart spec.version spec.targetNamespace status.conditions.status status.conditions.reason',
    ),
    secrets: ['spec.values', 'spec.valuesContent'],
  },
  { path: '/api/v1/secrets', secrets: ['data'] },
];
