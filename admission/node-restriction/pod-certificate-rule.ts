/** A node may request certificates only for pods that are bound to it, and from the signers that they name. */
import { InternalError } from '../../schemas/errors.js';
import type { PodCertificateRequest } from '../../schemas/kinds/access/pod-certificate-request.js';
import { MIRROR } from '../../schemas/kinds/pod/pod-annotations.js';
import { keyOf, type Pod, splitKey } from '../../schemas/meta/object.js';
import type { NodeRule, NodeWrite } from './node-rule.js';

/** The object may be missing or differ only because a cache is behind, so the error is one that clients retry. */
async function findNamed({ lookup }: NodeWrite, type: string, noun: string, key: string, uid = '') {
  const found = await lookup.find(type, key);
  if (found?.uid === uid) return found.object;
  const problem = found ? `its UID is "${found.uid}", not "${uid}"` : 'not found';
  throw new InternalError(`while retrieving ${noun} "${key}" named in the PodCertificateRequest: ${problem}`);
}

async function mayUseSigner({ spec, metadata }: Pod, signerName: string, { request, authorizer }: NodeWrite) {
  const sources = (spec.volumes ?? []).flatMap(({ projected }) => projected?.sources ?? []);
  if (sources.some(({ podCertificate }) => podCertificate?.signerName === signerName)) return true;
  const { username, uid, groups, extra } = request.originator;
  const { allowed } = await authorizer.authorize({
    user: { name: username, uid, groups, extra },
    verb: 'request-serviceaccounts-podcertificate-signer',
    group: request.definition.group,
    version: 'v1',
    resource: signerName.replaceAll('/', ':'),
    subresource: undefined,
    namespace: metadata.namespace,
    name: spec.serviceAccountName,
  });
  return allowed;
}

export const checkPodCertificateRequest: NodeRule = async (write) => {
  const { request, node } = write;
  if (request.operation !== 'CREATE') return `unexpected operation ${request.operation}`;
  const { spec = {} } = request.object as Partial<PodCertificateRequest>;
  const { nodeName = '', podName = '', serviceAccountName: account = '', signerName = '' } = spec;
  if (nodeName !== node)
    return `PodCertificateRequest.Spec.NodeName="${nodeName}", which is not the requesting node "${node}"`;
  await findNamed(write, 'nodes', 'node', node, spec.nodeUID);
  const { namespace } = splitKey(request.key);
  const key = keyOf(namespace, podName);
  const pod = (await findNamed(write, 'pods', 'pod', key, spec.podUID)) as Pod;
  if (pod.spec.nodeName !== node)
    return `pod "${key}" is not running on node "${node}" named in the PodCertificateRequest`;
  if (pod.metadata.annotations?.[MIRROR] !== undefined) return `pod "${key}" is a mirror pod`;
  const { serviceAccountName: actual = '' } = pod.spec;
  if (account !== actual)
    return `PodCertificateRequest for pod "${key}" contains serviceAccountName ("${account}") that differs from running pod ("${actual}")`;
  await findNamed(write, 'serviceaccounts', 'service account', keyOf(namespace, account), spec.serviceAccountUID);
  if (await mayUseSigner(pod, signerName, write)) return undefined;
  return `pod "${key}" does not mount a podCertificate projected volume for signer "${signerName}"`;
};
