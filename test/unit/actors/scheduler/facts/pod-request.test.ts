import test from 'ava';
import { podRequestOf } from '../../../../../actors/scheduler/facts/pod-request.js';
import { aPod } from '../../../../harness/stage/hall.js';

const labelled = (labels: any, spec: any = {}, namespace = 'default'): any => {
  const pod: any = aPod('p', {}, spec);
  return { ...pod, metadata: { ...pod.metadata, namespace, labels } };
};
const term = (more: any = {}) => ({ topologyKey: 'zone', labelSelector: { matchLabels: { app: 'x' } }, ...more });
const repelling = (more?: any) => ({
  affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term(more)] } },
});

test('labels affect the class of a pod only if the pod selects by them', (t) => {
  const classOf = (labels: any, spec?: any, namespace?: string) =>
    podRequestOf(labelled(labels, spec, namespace)).class;
  t.is(classOf({ app: 'x' }), classOf({ app: 'y' }, {}, 'other'));
  t.is(classOf({ app: 'x', index: '1' }, repelling()), classOf({ app: 'x', index: '2' }, repelling()));
  t.not(classOf({ app: 'x' }, repelling()), classOf({ app: 'y' }, repelling()));
  t.not(classOf({ app: 'x' }, repelling()), classOf({ app: 'x' }, repelling(), 'other'));
});

test('the request of a relabelled pod has the new labels', (t) => {
  const pod = labelled({ app: 'x' }, repelling());
  t.deepEqual(podRequestOf(pod).self, { namespace: 'default', labels: { app: 'x' } });
  const relabelled = { ...pod, metadata: { ...pod.metadata, labels: { app: 'y' } } };
  t.deepEqual(podRequestOf(relabelled).self?.labels, { app: 'y' });
});

test('a term defaults to the namespace of its pod only without namespaces and namespaceSelector', (t) => {
  const namespaces = (more?: any) =>
    podRequestOf(labelled({}, repelling(more))).podAntiAffinity!.required[0]!.namespaces;
  t.deepEqual(namespaces(), ['default']);
  t.deepEqual(namespaces({ namespaces: ['a', 'b'] }), ['a', 'b']);
  t.deepEqual(namespaces({ namespaceSelector: {} }), []);
  t.deepEqual(namespaces({ namespaces: ['a'], namespaceSelector: {} }), ['a']);
});

test('a request lists the PVCs of the pod, with ephemeral ones named after the pod', (t) => {
  const volumes = [
    { name: 'data', persistentVolumeClaim: { claimName: 'mine' } },
    { name: 'scratch', ephemeral: {} },
    { name: 'none', emptyDir: {} },
  ];
  t.deepEqual(podRequestOf(labelled({}, { volumes })).claims as any, [
    { key: 'default/mine' },
    { key: 'default/p-scratch', isEphemeral: true },
  ]);
});
