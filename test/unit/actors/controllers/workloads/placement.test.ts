import test from 'ava';
import type { NodeItem } from '../../../../../actors/controllers/node-view.js';
import { placementOf } from '../../../../../actors/controllers/workloads/placement.js';
import { podOf } from '../../../../../actors/controllers/workloads/pod-draft.js';
import type { KubeObject, PodSpec } from '../../../../../schemas/meta/object.js';

const aNode = (taints: NodeItem['taints'] = []) =>
  ({ name: 'n1', labels: { disk: 'ssd' }, taints }) as unknown as NodeItem;
const requiring = (term: object) => ({
  affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [term] } } },
});
const isHdd = { matchExpressions: [{ key: 'disk', operator: 'In', values: ['hdd'] }] };
const isN1 = { matchFields: [{ key: 'metadata.name', operator: 'In', values: ['n1'] }] };
const taint = (effect: 'NoExecute' | 'NoSchedule' | 'PreferNoSchedule') => [{ key: 'k', effect }];

const table: readonly [string, object, NodeItem, string][] = [
  ['a template without constraints', {}, aNode(), 'starts stays'],
  ['a matching nodeSelector', { nodeSelector: { disk: 'ssd' } }, aNode(), 'starts stays'],
  ['a nodeSelector that does not match', { nodeSelector: { disk: 'hdd' } }, aNode(), ''],
  ['a nodeSelector key that is a property of Object.prototype', { nodeSelector: { constructor: 'x' } }, aNode(), ''],
  ['a nodeName of another node', { nodeName: 'n2' }, aNode(), ''],
  ['a required label that the node lacks', requiring(isHdd), aNode(), ''],
  ['a required node name that matches', requiring(isN1), aNode(), 'starts stays'],
  ['a NoSchedule taint', {}, aNode(taint('NoSchedule')), 'stays'],
  ['a NoExecute taint', {}, aNode(taint('NoExecute')), ''],
  ['a PreferNoSchedule taint', {}, aNode(taint('PreferNoSchedule')), 'starts stays'],
  ['a tolerated taint', { tolerations: [{ operator: 'Exists' }] }, aNode(taint('NoExecute')), 'starts stays'],
];

for (const [title, spec, node, allowed] of table)
  test(`placement: ${title}`, (t) => {
    const placement = placementOf({ spec: spec as PodSpec }, node);
    t.is(
      Object.entries(placement)
        .flatMap(([what, is]) => (is ? [what] : []))
        .sort()
        .join(' '),
      allowed,
    );
  });

test('a pod gets the extra labels, the required node affinity and the PVC volumes of its draft', (t) => {
  const owner = {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'web', namespace: 'default', uid: 'u' },
  };
  const preferred = { preferredDuringSchedulingIgnoredDuringExecution: [] };
  const volumes = [
    { name: 'data', emptyDir: {} },
    { name: 'tmp', emptyDir: {} },
  ];
  const spec = {
    containers: [],
    volumes,
    affinity: { nodeAffinity: { ...requiring(isHdd).affinity.nodeAffinity, ...preferred } },
  };
  const template = { metadata: { labels: { app: 'web' } }, spec } as never;
  const draft = { template, labels: { index: '0' }, node: 'n1', claims: { data: 'data-web-0' } };
  const pod = podOf(owner as unknown as KubeObject, draft, 'web-0');
  t.like(pod.metadata, { name: 'web-0', generateName: 'web-', labels: { app: 'web', index: '0' } });
  const { nodeAffinity } = requiring(isN1).affinity;
  t.deepEqual(pod['spec'].affinity, { nodeAffinity: { ...preferred, ...nodeAffinity } });
  t.deepEqual(pod['spec'].volumes, [{ name: 'data', persistentVolumeClaim: { claimName: 'data-web-0' } }, volumes[1]]);
});
