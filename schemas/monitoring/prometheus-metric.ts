/** A PrometheusMetric defines an External metric of autoscalers by a PromQL query. Its CRD is installed on first use. */
import type { KubeObject } from '../meta/object.js';
import {
  destinationProperties,
  type DestinationSpec,
  namespacesProperty,
  ownDefinition,
} from './destination-schema.js';

export const PROMETHEUS_METRIC_TYPE = 'prometheusmetrics.troupe.dev';

export interface PrometheusMetric extends KubeObject {
  readonly spec: DestinationSpec & { readonly query: string; readonly namespaces?: readonly string[] };
}

export const prometheusMetricDefinition = ownDefinition({
  kind: 'PrometheusMetric',
  description: 'A PromQL query that autoscalers use as the External metric with this name.',
  spec: {
    type: 'object',
    required: ['query'],
    properties: {
      query: {
        description:
          "PromQL. $namespace stands for the autoscaler's namespace, and $selector for the label matchers of its metric selector.",
        type: 'string',
        minLength: 1,
        maxLength: 4_096,
      },
      ...destinationProperties('The base URL of Prometheus. Defaults to the one of troupe monitoring enable.'),
      namespaces: namespacesProperty('The namespaces whose autoscalers may use the metric. Defaults to all.'),
    },
  },
  columns: [{ name: 'Query', type: 'string', jsonPath: '.spec.query' }],
});
