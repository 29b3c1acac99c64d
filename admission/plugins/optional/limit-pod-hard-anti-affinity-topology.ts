/**
 * LimitPodHardAntiAffinityTopology: allows required anti-affinity only per node, not for wider topologies such as
 * zones.
 */
import { ForbiddenError } from '../../../schemas/errors.js';
import type { AdmissionPlugin } from '../../../runtime/writes/admission-plugin.js';
import { isPodWrite, specOf } from './pods.js';
import { nameForDenial } from '../../../runtime/writes/name-for-denial.js';

const HOSTNAME = 'kubernetes.io/hostname';

export const limitPodHardAntiAffinityTopology: AdmissionPlugin = {
  name: 'LimitPodHardAntiAffinityTopology',
  handles: isPodWrite,
  canSkip: ({ object }) => !specOf(object).affinity?.podAntiAffinity,
  check({ object }) {
    const terms = specOf(object).affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
    const other = terms.find(({ topologyKey }) => topologyKey !== HOSTNAME);
    if (!other) return;
    const reason = `affinity.PodAntiAffinity.RequiredDuringScheduling has TopologyKey ${other.topologyKey} but only key ${HOSTNAME} is allowed`;
    throw new ForbiddenError({ group: '', resource: 'pods', name: nameForDenial(object) }, reason);
  },
};
