/** PodTopologyLabels: copies the node's zone and region labels to a pod, so that the pod can read them. */
import type { KubeObject } from '../../schemas/meta/object.js';
import { type ObjectLookup, andThen } from '../../runtime/writes/object-lookup.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';

const LABELS = ['topology.kubernetes.io/zone', 'topology.kubernetes.io/region'];

export const podTopologyLabels = (known: ObjectLookup): AdmissionPlugin => ({
  name: 'PodTopologyLabels',
  handles: ({ definition, operation, subresource }) =>
    definition.type === 'pods' && operation === 'CREATE' && (subresource === '' || subresource === 'binding'),
  change({ object, subresource }) {
    const node: string | undefined = subresource === '' ? object?.['spec']?.nodeName : object?.['target']?.name;
    if (!object || !node) return undefined;
    return andThen(known.find('nodes', node), (entry) => withLabels(object, entry?.labels));
  },
});

function withLabels(object: KubeObject, nodeLabels: Readonly<Record<string, string>> = {}): KubeObject | undefined {
  const found = LABELS.filter((name) => nodeLabels[name] !== undefined);
  if (found.length === 0) return undefined;
  const labels = {
    ...object.metadata.labels,
    ...Object.fromEntries(found.map((name) => [name, nodeLabels[name]!])),
  };
  return { ...object, metadata: { ...object.metadata, labels } };
}
