/** The types of metrics.k8s.io. Kubernetes' OpenAPI document lacks them, because an add-on serves them. */
import type { FieldShape, TypeShape } from '../../schemas/openapi/table.js';

const usage: FieldShape = { shape: 'map', type: 'quantity', required: true };

const kindFields: TypeShape['fields'] = {
  apiVersion: { type: 'string', dropZero: true },
  kind: { type: 'string', dropZero: true },
  metadata: { ref: 'io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta' },
  timestamp: { type: 'time', required: true },
  window: { type: 'string', required: true },
};

function typesOf(version: string): Record<string, TypeShape> {
  const named = (name: string) => `io.k8s.metrics.pkg.apis.metrics.${version}.${name}`;
  const gvk = (kind: string) => ({ group: 'metrics.k8s.io', version, kind });
  const containers: FieldShape = { shape: 'list', ref: named('ContainerMetrics'), required: true };
  return {
    [named('ContainerMetrics')]: { fields: { name: { type: 'string', required: true }, usage } },
    [named('NodeMetrics')]: { fields: { ...kindFields, usage }, gvk: gvk('NodeMetrics') },
    [named('PodMetrics')]: { fields: { ...kindFields, containers }, gvk: gvk('PodMetrics') },
  };
}

export const metricsTypes = { ...typesOf('v1'), ...typesOf('v1beta1') };
