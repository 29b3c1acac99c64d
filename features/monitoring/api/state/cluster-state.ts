/** The `kube_*` series of nodes, namespaces, quotas and volumes, and those of LogSinks. Pure. */
import type { KubeObject, Node } from '../../../../schemas/meta/object.js';
import {
  amountOf,
  type Condition,
  conditionSamples,
  created,
  oneOf,
  type Quantities,
  resourceSamples,
  type Sample,
  type StateKind,
  stateKind,
} from './state-family.js';

type With<Spec, Status> = KubeObject & { readonly spec?: Spec; readonly status?: Status };
type Phased = { readonly phase?: string };
type Conditions = { readonly conditions?: readonly Condition[] };

const ROLE = 'node-role.kubernetes.io/';

function nodeInfo({ status }: Node): Sample[] {
  const info = status?.nodeInfo;
  const labels = {
    kernel_version: info?.kernelVersion ?? '',
    os_image: info?.osImage ?? '',
    container_runtime_version: info?.containerRuntimeVersion ?? '',
    kubelet_version: info?.kubeletVersion ?? '',
    internal_ip: status?.addresses?.find(({ type }) => type === 'InternalIP')?.address ?? '',
  };
  return [[1, labels]];
}

const nodes = stateKind<Node>({ type: 'nodes', prefix: 'kube_node', nameLabel: 'node' }, [
  ['info', 'Information about the node. Always 1.', nodeInfo],
  ['created', 'Creation time, in Unix seconds.', created],
  [
    'role',
    "The node's roles. Always 1.",
    ({ metadata: { labels = {} } }) =>
      Object.keys(labels).flatMap((key): Sample[] =>
        key.startsWith(ROLE) ? [[1, { role: key.slice(ROLE.length) }]] : [],
      ),
  ],
  ['spec_unschedulable', 'Whether the node is cordoned.', ({ spec }) => Number(spec?.unschedulable ?? false)],
  [
    'spec_taint',
    "The node's taints. Always 1.",
    ({ spec }) => spec?.taints?.map(({ key, value = '', effect }) => [1, { key, value, effect }]),
  ],
  ['status_condition', "The node's conditions.", ({ status }) => conditionSamples(status?.conditions)],
  ['status_capacity', "The node's resources.", ({ status }) => resourceSamples(status?.capacity as Quantities)],
  ['status_allocatable', 'The resources for pods.', ({ status }) => resourceSamples(status?.allocatable as Quantities)],
]);

const namespaces = stateKind<With<object, Phased>>(
  { type: 'namespaces', prefix: 'kube_namespace', nameLabel: 'namespace' },
  [
    [
      'status_phase',
      "The namespace's phase.",
      ({ status }) => oneOf('phase', ['Active', 'Terminating'], status?.phase),
    ],
  ],
);

const quotas = stateKind<With<object, { readonly hard?: Quantities; readonly used?: Quantities }>>(
  { type: 'resourcequotas', prefix: 'kube', nameLabel: 'resourcequota' },
  [
    [
      'resourcequota',
      "The quota's limits and their use.",
      ({ status }) =>
        (['hard', 'used'] as const).flatMap((type) =>
          Object.entries(status?.[type] ?? {}).map(
            ([resource, amount]): Sample => [amountOf(resource, amount), { resource, type }],
          ),
        ),
    ],
  ],
);

const storageOf = (quantities: Quantities | undefined): number | undefined =>
  quantities?.['storage'] === undefined ? undefined : amountOf('storage', quantities['storage']);

const volumes = stateKind<With<{ readonly capacity?: Quantities }, Phased>>(
  { type: 'persistentvolumes', prefix: 'kube_persistentvolume', nameLabel: 'persistentvolume' },
  [
    [
      'status_phase',
      "The volume's phase.",
      ({ status }) => oneOf('phase', ['Pending', 'Available', 'Bound', 'Released', 'Failed'], status?.phase),
    ],
    ['capacity_bytes', "The volume's capacity.", ({ spec }) => storageOf(spec?.capacity)],
  ],
);

interface ClaimSpec {
  readonly accessModes?: readonly string[];
  readonly storageClassName?: string;
  readonly volumeName?: string;
  readonly resources?: { readonly requests?: Quantities };
}

const claims = stateKind<With<ClaimSpec, Phased>>(
  { type: 'persistentvolumeclaims', prefix: 'kube_persistentvolumeclaim', nameLabel: 'persistentvolumeclaim' },
  [
    [
      'info',
      "The claim's class and volume. Always 1.",
      ({ spec }) => [[1, { storageclass: spec?.storageClassName ?? '', volumename: spec?.volumeName ?? '' }]],
    ],
    [
      'labels',
      'The label excluded-from-alerts, which volume alerts honor. Always 1.',
      ({ metadata: { labels } }) => [[1, { label_excluded_from_alerts: labels?.['excluded-from-alerts'] ?? '' }]],
    ],
    [
      'access_mode',
      "The claim's access modes. Always 1.",
      ({ spec }) => spec?.accessModes?.map((mode) => [1, { access_mode: mode }]),
    ],
    ['status_phase', "The claim's phase.", ({ status }) => oneOf('phase', ['Lost', 'Bound', 'Pending'], status?.phase)],
    ['resource_requests_storage_bytes', 'The requested size.', ({ spec }) => storageOf(spec?.resources?.requests)],
  ],
);

const classes = stateKind<KubeObject & { readonly provisioner: string; readonly volumeBindingMode?: string }>(
  { type: 'storageclasses.storage.k8s.io', prefix: 'kube_storageclass', nameLabel: 'storageclass' },
  [
    [
      'info',
      'Information about the class. Always 1.',
      ({ provisioner, volumeBindingMode = 'Immediate' }) => [
        [1, { provisioner, volume_binding_mode: volumeBindingMode }],
      ],
    ],
  ],
);

function isTrue({ status }: With<object, Conditions>, type: string): number | undefined {
  const condition = status?.conditions?.find((candidate) => candidate.type === type);
  return condition && Number(condition.status === 'True');
}

type SinkCount = 'lagSeconds' | 'pendingBytes' | 'deliveredLines' | 'rejectedLines' | 'gaps';

const sinks = stateKind<With<object, Conditions & Partial<Record<SinkCount, number>>>>(
  { type: 'logsinks.troupe.dev', prefix: 'troupe_log_sink', nameLabel: 'sink' },
  [
    ['ready', 'Whether the sink delivers logs.', (sink) => isTrue(sink, 'Ready')],
    ['lag_seconds', 'The age of the oldest undelivered line.', ({ status }) => status?.lagSeconds],
    ['pending_bytes', 'Undelivered logs on the nodes.', ({ status }) => status?.pendingBytes],
    ['delivered_lines_total', 'Lines that the engine accepted.', ({ status }) => status?.deliveredLines],
    ['rejected_lines_total', 'Lines that the engine rejected.', ({ status }) => status?.rejectedLines],
    ['gaps_total', 'Places where lines were dropped before delivery.', ({ status }) => status?.gaps],
  ],
);

export const clusterStates: readonly StateKind[] = [nodes, namespaces, quotas, volumes, claims, classes, sinks];
