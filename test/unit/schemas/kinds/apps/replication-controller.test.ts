import test from 'ava';
import { podTemplate } from '../../../../../schemas/kinds/pod/pod-template.js';
import { replicationController } from '../../../../../schemas/kinds/apps/replication-controller.js';
import { scaleOf } from '../../../../../schemas/kinds/scale.js';
import { aContainer } from '../pod/a-pod.js';
import { created, NOW, problemsOf, reported } from '../problems.js';

const template = { metadata: { labels: { app: 'x' } }, spec: { containers: [aContainer()] } };

test('the selector of a ReplicationController defaults to the labels of its template', (t) => {
  const stored = created(replicationController, { spec: { template } });
  t.like(stored.spec, { replicas: 1, selector: { app: 'x' } });
  t.deepEqual(stored.metadata.labels, { app: 'x' });
  const { next } = reported(replicationController, stored, { replicas: 1, readyReplicas: 1 });
  t.deepEqual(replicationController.cells(next, NOW), ['x', 1, 1, 1, '5m', 'c', 'busybox:1.36', 'app=x']);
  t.deepEqual(scaleOf(next)['status'], { replicas: 1, selector: 'app=x' });
});

test('an invalid ReplicationController is rejected with the Kubernetes errors', (t) => {
  t.deepEqual(problemsOf(replicationController, {}), [
    'spec.selector: Required value',
    'spec.template: Required value',
  ]);
  t.deepEqual(problemsOf(replicationController, { spec: { template, selector: { app: 'y' } } }), [
    'spec.template.metadata.labels: Invalid value: {"app":"x"}: `selector` does not match template `labels`',
  ]);
});

test('a PodTemplate is defaulted and validated like the template of a workload', (t) => {
  const stored = created(podTemplate, { template });
  t.is(stored.template.spec.restartPolicy, 'Always');
  t.deepEqual(podTemplate.cells(stored, NOW), ['x', 'c', 'busybox:1.36', 'app=x']);
  t.deepEqual(problemsOf(podTemplate, {}), ['template.spec.containers: Required value']);
});
