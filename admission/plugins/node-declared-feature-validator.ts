/**
 * NodeDeclaredFeatureValidator: denies pod updates that need a feature which the pod's node does not declare, e.g.
 * because its agent is older (KEP-5328).
 */
import { ForbiddenError } from '../../schemas/errors.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import type { Container, Pod } from '../../schemas/meta/object.js';
import type { ObjectLookup } from '../../runtime/writes/object-lookup.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';
import { quoted } from '../../schemas/go/quote.js';

/** Returns the features that the update needs, with Kubernetes' names and in its order. */
function neededFeatures({ spec: after }: Pod, { spec: before }: Pod): readonly string[] {
  const isResized = ({ restartPolicy, resources }: Container, i: number) =>
    restartPolicy !== 'Always' && !deepEqual(resources ?? {}, after.initContainers?.[i]?.resources ?? {});
  return [
    ...(deepEqual(after.resources, before.resources) ? [] : ['InPlacePodLevelResourcesVerticalScaling']),
    ...(before.initContainers?.some(isResized) ? ['InPlacePodVerticalScalingInitContainers'] : []),
  ];
}

export const nodeDeclaredFeatureValidator = (lookup: ObjectLookup): AdmissionPlugin => ({
  name: 'NodeDeclaredFeatureValidator',
  // Only `resize` can change resources.
  handles: ({ definition, operation, subresource }) =>
    definition.type === 'pods' && operation === 'UPDATE' && subresource === 'resize',
  async check({ object, oldObject }) {
    const pod = object as Pod;
    const { nodeName } = pod.spec;
    const needed = nodeName ? neededFeatures(pod, oldObject as Pod) : [];
    if (!nodeName || needed.length === 0) return;
    const refuse = (reason: string): never => {
      throw new ForbiddenError({ group: '', resource: 'pods', name: pod.metadata.name }, reason);
    };
    const node = (await lookup.find('nodes', nodeName))?.object;
    if (!node) return refuse(`node ${quoted(nodeName)} not found`);
    const declared: readonly string[] = node['status']?.declaredFeatures ?? [];
    const missing = needed.filter((feature) => !declared.includes(feature));
    if (missing.length === 0) return;
    refuse(`pod update requires features ${missing.join(', ')} which are not available on node ${quoted(nodeName)}`);
  },
});
