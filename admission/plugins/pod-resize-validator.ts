/**
 * PodResizeValidator: denies a resize beyond the node's allocatable resources, which would otherwise fail only later.
 */
import { ForbiddenError } from '../../schemas/errors.js';
import { amountsOf, podRequests } from '../../schemas/kinds/pod/pod-requests.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import type { KubeObject, Pod } from '../../schemas/meta/object.js';
import type { ObjectLookup } from '../../runtime/writes/object-lookup.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';
import { quoted } from '../../schemas/go/quote.js';

const OS = 'kubernetes.io/os';
const COMPARED = ['cpu', 'memory'];

export const podResizeValidator = (known: ObjectLookup): AdmissionPlugin => ({
  name: 'PodResizeValidator',
  handles: ({ definition, operation, subresource }) =>
    definition.type === 'pods' && operation === 'UPDATE' && subresource === 'resize',
  async check({ object, oldObject }) {
    const { spec, metadata } = object as Pod;
    if (!spec.nodeName || deepEqual(spec, oldObject?.['spec'])) return;
    const refuse = (problem: string, reason?: string): never => {
      const causes = reason === undefined ? undefined : [{ reason, message: '' }];
      throw new ForbiddenError({ group: '', resource: 'pods', name: metadata.name }, problem, causes);
    };
    const node = (await known.find('nodes', spec.nodeName))?.object;
    if (!node) return refuse(`node ${quoted(spec.nodeName)} not found`);
    const os = node.metadata.labels?.[OS] ?? 'linux';
    if (os !== 'linux') {
      const reason = `pod resize is only supported on linux nodes, node ${quoted(spec.nodeName)} is ${quoted(os)}`;
      refuse(reason, 'UnsupportedPlatform');
    }
    const missing = missingAt(node, spec);
    if (missing.length > 0)
      refuse(`node didn't have enough allocatable resources: ${missing.join('; ')}`, 'NodeCapacity');
  },
});

function missingAt(node: KubeObject, spec: Pod['spec']): readonly string[] {
  const [needs, room] = [podRequests(spec), amountsOf(node['status']?.allocatable)];
  return COMPARED.flatMap((name) => {
    const [requested, allocatable] = [needs[name] ?? 0, room[name] ?? 0];
    return requested > allocatable ? `${name}, requested: ${requested}, allocatable: ${allocatable}` : [];
  });
}
