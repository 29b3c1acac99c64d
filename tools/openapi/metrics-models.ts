/**
 * The types of metrics.k8s.io. kubernetes-models lacks them, because Kubernetes serves them through an add-on. Build
 * step only.
 */
import type { Model, ModelField, Models } from './read-models.js';

const HOME = 'io.k8s.metrics.pkg.apis.metrics.v1beta1';
const field = (name: string, type: string, description: string): ModelField => ({
  name,
  required: true,
  type,
  description,
});

const typeFields: readonly ModelField[] = [
  { ...field('apiVersion', 'string', 'Version of the schema.'), required: false },
  { ...field('kind', 'string', 'What the object is.'), required: false },
  {
    ...field('metadata', 'IIoK8sApimachineryPkgApisMetaV1ObjectMeta', 'Name, and the labels of what was measured.'),
    required: false,
  },
];
const timeFields: readonly ModelField[] = [
  field('timestamp', 'IIoK8sApimachineryPkgApisMetaV1Time', 'The end of the time in which usage was measured.'),
  field('window', 'string', 'How long that time was, as a duration of Go.'),
];
const usage = field(
  'usage',
  '{ [key: string]: IIoK8sApimachineryPkgApiResourceQuantity; }',
  'CPU on average over the window, and the working set of memory.',
);

const fieldsOf: Readonly<Record<string, { description: string; fields: ModelField[]; isKind: boolean }>> = {
  ContainerMetrics: {
    description: 'ContainerMetrics says what a container uses.',
    fields: [field('name', 'string', 'The name of the container in its pod.'), usage],
    isKind: false,
  },
  NodeMetrics: {
    description: 'NodeMetrics says what a node uses.',
    fields: [...typeFields, ...timeFields, usage],
    isKind: true,
  },
  PodMetrics: {
    description: 'PodMetrics says what the containers of a pod use.',
    fields: [
      ...typeFields,
      ...timeFields,
      field('containers', 'Array<ContainerMetrics>', 'All containers of the pod that run.'),
    ],
    isKind: true,
  },
};

export function addMetricsModels({ models, names }: Models): void {
  for (const [kind, { isKind, ...described }] of Object.entries(fieldsOf)) {
    const model: Model = { schema: `${HOME}.${kind}`, ...described };
    if (isKind) model.gvk = { group: 'metrics.k8s.io', version: 'v1beta1', kind };
    models.set(model.schema, model);
    names.set(kind, model.schema);
  }
}
