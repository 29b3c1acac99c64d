/** TaintNodesByCondition: a node that registers through the API gets no pods until it reports that it is ready. */
import type { Taint } from '../../schemas/meta/object.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';

const NOT_READY: Taint = { key: 'node.kubernetes.io/not-ready', effect: 'NoSchedule' };

export const taintNodesByCondition: AdmissionPlugin = {
  name: 'TaintNodesByCondition',
  handles: ({ definition, operation, subresource }) =>
    definition.type === 'nodes' && operation === 'CREATE' && subresource === '',
  change({ object, originator }) {
    // Troupe's own agents register their nodes only once they are ready.
    if (originator.class === 'system') return undefined;
    const taints: readonly Taint[] = object?.['spec']?.taints ?? [];
    if (!object || taints.some(({ key, effect }) => key === NOT_READY.key && effect === NOT_READY.effect))
      return undefined;
    return { ...object, spec: { ...object['spec'], taints: [...taints, NOT_READY] } };
  },
};
