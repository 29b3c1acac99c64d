/** Denies a pod whose `nodeName` names a node that would ignore its claims or certificates. The scheduler avoids those. */
import { ForbiddenError } from '../../schemas/errors.js';
import { hasOlderAgent, projectsCertificates } from '../../schemas/kinds/pod/older-agents.js';
import type { KubeObject, Node, Pod } from '../../schemas/meta/object.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';
import { nameForDenial } from '../../runtime/writes/name-for-denial.js';
import type { ObjectLookup } from '../../runtime/writes/object-lookup.js';

function findNewerFeature(pod: KubeObject | undefined): string | undefined {
  const { spec } = pod as Pod;
  if (!spec.nodeName) return undefined;
  if (spec.resourceClaims?.length) return 'resourceClaims';
  return projectsCertificates(spec) ? 'clusterTrustBundle and podCertificate volume sources' : undefined;
}

export const olderAgentCheck = (lookup: ObjectLookup): AdmissionPlugin => ({
  name: 'OlderAgentCheck',
  handles: ({ definition, operation, subresource }) =>
    definition.type === 'pods' && operation === 'CREATE' && subresource === '',
  canSkip: ({ object }) => findNewerFeature(object) === undefined,
  async check({ object }) {
    const [feature, { nodeName }] = [findNewerFeature(object), (object as Pod).spec];
    const node = feature === undefined ? undefined : await lookup.find('nodes', nodeName!);
    if (!hasOlderAgent((node?.object as Node | undefined)?.status)) return;
    const about = { group: '', resource: 'pods', name: nameForDenial(object) };
    throw new ForbiddenError(about, `the agent of node ${nodeName} does not support ${feature}; upgrade the node`);
  },
});
