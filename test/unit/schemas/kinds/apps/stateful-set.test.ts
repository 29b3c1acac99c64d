import test from 'ava';
import { daemonSet } from '../../../../../schemas/kinds/apps/daemon-set.js';
import { controllerRevision } from '../../../../../schemas/kinds/apps/controller-revision.js';
import { scaleOf } from '../../../../../schemas/kinds/scale.js';
import { statefulSet } from '../../../../../schemas/kinds/apps/stateful-set.js';
import { aContainer } from '../pod/a-pod.js';
import { changed, created, NOW, problemsOf, reported } from '../problems.js';

const selector = { matchLabels: { app: 'x' } };
const template = { metadata: { labels: { app: 'x' } }, spec: { containers: [aContainer()] } };
const aClaim = (spec: object = {}) => ({
  metadata: { name: 'data' },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1024Mi' } }, ...spec },
});
const aSet = (spec: object = {}) => ({ spec: { selector, template, serviceName: 'x', ...spec } });

test('a StatefulSet and its volumeClaimTemplates get the Kubernetes defaults', (t) => {
  const { spec, status } = created(statefulSet, aSet({ volumeClaimTemplates: [aClaim()] }));
  t.like(spec, {
    replicas: 1,
    podManagementPolicy: 'OrderedReady',
    updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition: 0 } },
    persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Retain', whenScaled: 'Retain' },
    revisionHistoryLimit: 10,
  });
  t.deepEqual(spec.volumeClaimTemplates, [
    {
      metadata: { name: 'data' },
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } }, volumeMode: 'Filesystem' },
      kind: 'PersistentVolumeClaim',
      apiVersion: 'v1',
      status: { phase: 'Pending' },
    },
  ]);
  t.deepEqual(status, { replicas: 0, availableReplicas: 0 });
});

test('the containers of a StatefulSet may mount its volumeClaimTemplates', (t) => {
  const mounting = { containers: [aContainer({ volumeMounts: [{ name: 'data', mountPath: '/data' }] })] };
  const spec = { template: { ...template, spec: mounting } };
  t.deepEqual(problemsOf(statefulSet, aSet({ ...spec, volumeClaimTemplates: [aClaim()] })), []);
  t.deepEqual(problemsOf(statefulSet, aSet(spec)), [
    'spec.template.spec.containers[0].volumeMounts[0].name: Not found: "data"',
  ]);
});

test('an invalid StatefulSet is rejected with the Kubernetes errors', (t) => {
  const spec = {
    podManagementPolicy: 'Odd',
    updateStrategy: { type: 'OnDelete', rollingUpdate: { partition: 1 } },
    volumeClaimTemplates: [aClaim({ accessModes: [] })],
    replicas: -1,
    serviceName: 'a.b',
    selector: {},
  };
  t.deepEqual(problemsOf(statefulSet, aSet(spec)), [
    "spec.podManagementPolicy: Invalid value: \"Odd\": must be 'OrderedReady' or 'Parallel'",
    'spec.updateStrategy.rollingUpdate: Invalid value: {"Partition":1,"MaxUnavailable":null}: only allowed for updateStrategy \'RollingUpdate\'',
    'spec.volumeClaimTemplates[0].spec.accessModes: Required value: at least 1 access mode is required',
    'spec.replicas: Invalid value: -1: must be greater than or equal to 0',
    'spec.serviceName: Invalid value: "a.b": must not contain dots',
    'spec.selector: Invalid value: {}: empty selector is invalid for statefulset',
  ]);
});

test('the replicas and template of a StatefulSet may be updated, but its serviceName may not', (t) => {
  const stored = created(statefulSet, aSet());
  const rolled = changed(statefulSet, stored, ({ spec }) => {
    spec.replicas = 3;
    spec.template.spec.containers[0].image = 'example.test/app:2';
  });
  t.deepEqual(rolled.problems, []);
  t.deepEqual(changed(statefulSet, stored, ({ spec }) => (spec.serviceName = 'y')).problems, [
    'spec.serviceName: Invalid value: "y": field is immutable',
  ]);
});

test('the columns of a StatefulSet show its ready pods, and its Scale has its selector', (t) => {
  const { next } = reported(statefulSet, created(statefulSet, aSet({ replicas: 3 })), {
    replicas: 3,
    readyReplicas: 2,
  });
  t.deepEqual(statefulSet.cells(next, NOW), ['x', '2/3', '5m', 'c', 'busybox:1.36']);
  t.deepEqual(scaleOf(next)['status'], { replicas: 3, selector: 'app=x' });
});

test('the template generation of a DaemonSet increases only when its template changes', (t) => {
  const key = 'deprecated.daemonset.template.generation';
  const stored = created(daemonSet, { spec: { selector, template } });
  t.is(stored.metadata.annotations[key], '1');
  const same = changed(daemonSet, stored, (next) => {
    next.spec.template = structuredClone(template); // Without defaults, as a client would resend it.
    next.spec.minReadySeconds = 5;
  });
  t.is(same.next.metadata.annotations[key], '1');
  const rolled = changed(daemonSet, stored, (next) => {
    next.metadata.annotations = {};
    next.spec.template.spec.containers[0].image = 'example.test/app:2';
  });
  t.deepEqual([rolled.next.metadata.annotations[key], rolled.problems], ['2', []]);
});

test('a DaemonSet rolling update needs exactly one of maxUnavailable and maxSurge to be non-zero', (t) => {
  const rolling = (rollingUpdate: object) =>
    problemsOf(daemonSet, { spec: { selector, template, updateStrategy: { rollingUpdate } } });
  t.deepEqual(rolling({}), []);
  t.deepEqual(rolling({ maxSurge: 1 }), [
    'spec.updateStrategy.rollingUpdate.maxSurge: Invalid value: 1: may not be set when maxUnavailable is non-zero',
  ]);
  t.deepEqual(rolling({ maxUnavailable: '0%' }), [
    'spec.updateStrategy.rollingUpdate.maxUnavailable: Required value: cannot be 0 when maxSurge is 0',
  ]);
  t.deepEqual(problemsOf(daemonSet, { spec: { template } }), [
    'spec.template.metadata.labels: Invalid value: {"app":"x"}: `selector` does not match template `labels`',
  ]);
});

test('a DaemonSet is shown as kubectl get ds -o wide shows it', (t) => {
  const spec = { selector, template: { ...template, spec: { ...template.spec, nodeSelector: { disk: 'ssd' } } } };
  const status = { desiredNumberScheduled: 3, currentNumberScheduled: 2, numberReady: 1 };
  const { next } = reported(daemonSet, created(daemonSet, { spec }), status);
  t.deepEqual(daemonSet.cells(next, NOW), ['x', 3, 2, 1, 0, 0, 'disk=ssd', '5m', 'c', 'busybox:1.36', 'app=x']);
});

test('a ControllerRevision requires immutable data, and its columns show its controller', (t) => {
  t.deepEqual(problemsOf(controllerRevision, { revision: -1 }), [
    'revision: Invalid value: -1: must be greater than or equal to 0',
    'data: Required value: data is mandatory',
  ]);
  const owner = { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'web', uid: 'o', controller: true };
  const stored = created(controllerRevision, { data: { a: 1 }, revision: 2 }, { ownerReferences: [owner] });
  t.deepEqual(controllerRevision.cells(stored, NOW), ['x', 'statefulset.apps/web', 2, '5m']);
  t.deepEqual(changed(controllerRevision, stored, (next) => (next.data = { a: 2 })).problems, [
    'data: Invalid value: {"a":2}: field is immutable',
  ]);
});
