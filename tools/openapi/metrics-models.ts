/**
 * The types of metrics.k8s.io. kubernetes-models lacks them, because Kubernetes serves them through an add-on. Build
 * step only.
 */
import type { Model, ModelField, Models } from '../../schemas/openapi/paths/models.js';

const HOME = 'io.k8s.metrics.pkg.apis.metrics.v1beta1';
const field = (name: string, type: string, description: string): ModelField => ({
  name,
  required: true,
  type,
  description,
});

const typeFields: readonly ModelField[] = [
  { ...field('apiVersion', 'string', 'The API version of the object.'), required: false },
  { ...field('kind', 'string', 'The kind of the object.'), required: false },
  {
    ...field('metadata', 'IIoK8sApimachineryPkgApisMetaV1ObjectMeta', 'The name and labels of the measured object.'),
    required: false,
  },
];
const timeFields: readonly ModelField[] = [
  field('timestamp', 'IIoK8sApimachineryPkgApisMetaV1Time', 'The end of the interval over which usage was measured.'),
  field('window', 'string', 'The length of that interval, as a Go duration.'),
];
const usage = field(
  'usage',
  '{ [key: string]: IIoK8sApimachineryPkgApiResourceQuantity; }',
  'The average CPU usage over the window, and the memory working set.',
);

const fieldsOf: Readonly<Record<string, { description: string; fields: ModelField[]; isKind: boolean }>> = {
  ContainerMetrics: {
    description: 'ContainerMetrics reports the resource usage of a container.',
    fields: [field('name', 'string', 'The name of the container in its pod.'), usage],
    isKind: false,
  },
  NodeMetrics: {
    description: 'NodeMetrics reports the resource usage of a node.',
    fields: [...typeFields, ...timeFields, usage],
    isKind: true,
  },
  PodMetrics: {
    description: "PodMetrics reports the resource usage of a pod's containers.",
    fields: [
      ...typeFields,
      ...timeFields,
      field('containers', 'Array<ContainerMetrics>', 'The metrics of all running containers in the pod.'),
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
