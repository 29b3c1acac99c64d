import test from 'ava';
import { nodeFacts } from '../../../../actors/scheduler/facts/node-facts.js';
import { podRequestOf } from '../../../../actors/scheduler/facts/pod-request.js';
import { checkDeclaredFeatures } from '../../../../actors/scheduler/filters/node-declared-features.js';
import type { KubeObject, Pod } from '../../../../schemas/meta/object.js';
import { ApiStage } from '../../../harness/stage/api-stage.js';

const aNode = (name: string, kubeletVersion: string) =>
  ({
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name },
    status: { nodeInfo: { kubeletVersion } },
  }) as unknown as KubeObject;
const nodes = [aNode('old', 'v1.36.0+troupe.0.1.0'), aNode('new', 'v1.37.0+troupe.0.2.0')];

const projecting = (source: object) => ({ volumes: [{ name: 'a', projected: { sources: [source] } }] });
const newerSpecs = [
  { resourceClaims: [{ name: 'gpu', resourceClaimName: 'gpu' }] },
  projecting({ clusterTrustBundle: { name: 'ca', path: 'ca.pem' } }),
  projecting({ podCertificate: { signerName: 'example.com/pods', keyType: 'ED25519', keyPath: 'key.pem' } }),
];

const aPod = (spec: object) =>
  ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { generateName: 'a' },
    spec: { containers: [{ name: 'a', image: 'a' }], ...spec },
  }) as unknown as Pod;

test('a pod with claims or certificates cannot name a node whose agent would ignore them', async (t) => {
  const api = await ApiStage.start(t);
  const account = { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'default' } };
  await api.request('POST', '/api/v1/namespaces/default/serviceaccounts', account);
  for (const node of nodes) await api.request('POST', '/api/v1/nodes', node);
  const create = async (spec: object, nodeName: string) =>
    (await api.request('POST', '/api/v1/namespaces/default/pods', aPod({ ...spec, nodeName }))).status;
  for (const spec of newerSpecs) t.deepEqual([await create(spec, 'old'), await create(spec, 'new')], [403, 201]);
  t.is(await create({}, 'old'), 201);
});

test('the scheduler keeps such a pod off that node', (t) => {
  const fitsOf = (spec: object) =>
    nodes.map((node) => checkDeclaredFeatures(nodeFacts(node), podRequestOf(aPod(spec))) === undefined);
  for (const spec of newerSpecs) t.deepEqual(fitsOf(spec), [false, true]);
  t.deepEqual(fitsOf({}), [true, true]);
});
