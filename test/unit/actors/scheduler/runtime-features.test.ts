import test from 'ava';
import { nodeFacts } from '../../../../actors/scheduler/facts/node-facts.js';
import { requiredFeatures } from '../../../../actors/scheduler/facts/required-features.js';
import { checkDeclaredFeatures } from '../../../../actors/scheduler/filters/node-declared-features.js';
import type { PodRequest } from '../../../../schemas/messages/auction.js';
import type { Node, PodSpec } from '../../../../schemas/meta/object.js';

const handler = (name: string, userNamespaces: boolean) => ({ name, features: { userNamespaces } });
const NODES = {
  docker: { features: { supplementalGroupsPolicy: false }, runtimeHandlers: [handler('', false)] },
  containerd: { features: { supplementalGroupsPolicy: true }, runtimeHandlers: [handler('', true)] },
  oldRunc: {
    features: { supplementalGroupsPolicy: true },
    runtimeHandlers: [handler('', false), handler('crun', true)],
  },
  simulated: {},
};

function nodesFor(spec: Partial<PodSpec>): string[] {
  const request = { features: requiredFeatures({ containers: [], ...spec }) } as PodRequest;
  const fits = (status: object) =>
    !checkDeclaredFeatures(nodeFacts({ metadata: { name: 'node' }, status } as Node), request);
  return Object.entries(NODES).flatMap(([name, status]) => (fits(status) ? name : []));
}

test('a pod fits only the nodes whose runtime has what it needs', (t) => {
  t.deepEqual(nodesFor({ hostUsers: true }), Object.keys(NODES));
  t.deepEqual(nodesFor({ hostUsers: false }), ['containerd', 'simulated']);
  t.deepEqual(nodesFor({ hostUsers: false, runtimeClassName: 'crun' }), ['containerd', 'oldRunc', 'simulated']);
  t.deepEqual(nodesFor({ securityContext: { supplementalGroupsPolicy: 'Strict' } }), [
    'containerd',
    'oldRunc',
    'simulated',
  ]);
});
