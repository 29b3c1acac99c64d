import test from 'ava';
import {
  bootstrapObjects,
  defaultServiceAccount,
  rootCaConfigMap,
} from '../../../schemas/kinds/core/bootstrap-objects.js';
import { dnsServiceObjects } from '../../../schemas/kinds/core/dns-service-objects.js';
import { event } from '../../../schemas/kinds/core/event.js';
import { lease } from '../../../schemas/kinds/core/lease.js';
import { namespace } from '../../../schemas/kinds/core/namespace.js';
import { priorityClass } from '../../../schemas/kinds/core/priority-class.js';
import {
  groupVersions,
  kindByGvk,
  kindByResource,
  kindByType,
  kindOfObject,
  kinds,
} from '../../../schemas/kind-registry.js';
import type { FieldError } from '../../../schemas/errors.js';
import type { KubeObject } from '../../../schemas/meta/object.js';

const texts = (errors: FieldError[] = []) => errors.map(({ field, message }) => `${field}: ${message}`);

test('every kind is found by its type, its resource and its kind', (t) => {
  const isSecondVersion = (group: string, version: string) => group === 'metrics.k8s.io' && version !== 'v1';
  const served = kinds.filter(({ conversion, group, version }) => !conversion && !isSecondVersion(group, version));
  for (const kind of served) t.is(kindByType(kind.type), kind);
  for (const kind of kinds) {
    t.is(kindByResource(kind.group, kind.version, kind.plural), kind);
    t.is(kindByGvk(kind.group, kind.version, kind.kind), kind);
  }
  t.is(new Set(kinds.map(({ type }) => type)).size, served.length);
  t.is(kindByType('deployments.apps')?.kind, 'Deployment');
  t.is(kindByType('toString'), undefined);
  t.deepEqual(groupVersions()[0], { group: '', version: 'v1' });
});

test('every kind has as many cells as columns, also for an object without a status', (t) => {
  const spec = { containers: [], selector: {}, versions: [], names: {}, template: { spec: { containers: [] } } };
  for (const kind of kinds.filter(({ stored }) => stored)) {
    const object = { apiVersion: 'v1', kind: kind.kind, metadata: { name: 'x', namespace: 'default' }, spec };
    t.is(kind.cells(object as unknown as KubeObject, 0).length, kind.columns.length, kind.kind);
  }
});

test('the bootstrap objects pass validation', (t) => {
  const facts = { caCertificatePem: 'PEM', apiHost: '127.0.0.1', apiPort: 6443, serviceAddress: '10.96.0.1' };
  const perNamespace = [defaultServiceAccount('default'), rootCaConfigMap('default', 'PEM')];
  for (const object of [...bootstrapObjects(facts), ...dnsServiceObjects(facts.serviceAddress), ...perNamespace]) {
    const kind = kindOfObject(object);
    const draft = structuredClone(object) as any;
    kind?.prepareForCreate?.(draft, { nowMs: 0, uuid: () => 'u' });
    kind?.applyDefaults(draft);
    t.deepEqual(texts(kind?.validate(draft)), [], `${object.kind} ${object.metadata.name}`);
  }
});

test('a new namespace is Active and gets its finalizer and name label, without mutating shared labels', (t) => {
  const labels = Object.freeze({ team: 'a' });
  const object = {
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name: 'prod', labels },
    status: { phase: 'Odd' },
  } as any;
  namespace.prepareForCreate?.(object, { nowMs: 0, uuid: () => '' });
  namespace.applyDefaults(object);
  t.deepEqual(object.metadata.labels, { team: 'a', 'kubernetes.io/metadata.name': 'prod' });
  t.deepEqual(object.spec, { finalizers: ['kubernetes'] });
  t.deepEqual(object.status, { phase: 'Active' });
});

test('a namespace is Terminating only while it is being deleted', (t) => {
  const terminating = { metadata: { name: 'prod' }, status: { phase: 'Terminating' } };
  t.deepEqual(texts(namespace.validateStatusUpdate?.(terminating, terminating)), [
    'status.Phase: Invalid value: "Terminating": may only be \'Active\' if `deletionTimestamp` is empty',
  ]);
});

test('the system- prefix and high values are reserved, and a PriorityClass value is immutable', (t) => {
  const of = (name: string, value: number) =>
    texts(priorityClass.validate({ metadata: { name }, value, preemptionPolicy: 'Never' }));
  t.deepEqual(of('system-node-critical', 2_000_001_000), []);
  t.deepEqual(of('system-mine', 1), [
    "metadata.name: Forbidden: priority class names with 'system-' prefix are reserved for system use only. error: system-mine is not a known system priority class",
  ]);
  t.deepEqual(of('mine', 1_000_000_001), [
    'value: Forbidden: maximum allowed value of a user defined priority is 1000000000',
  ]);
  const [first] = texts(priorityClass.validateUpdate?.({ metadata: {}, value: 2 }, { metadata: {}, value: 1 }));
  t.is(first, 'value: Forbidden: may not be changed in an update.');
});

test('an event must be in the namespace of its involved object', (t) => {
  const metadata = { name: 'web.1', namespace: 'prod' };
  t.deepEqual(event.validate({ metadata, involvedObject: { namespace: 'prod' } }), []);
  t.deepEqual(texts(event.validate({ metadata, involvedObject: { namespace: 'other' } })), [
    'involvedObject.namespace: Invalid value: "other": does not match event.namespace',
  ]);
});

test('events are shown with the age of their last occurrence and their source', (t) => {
  const object = {
    metadata: { name: 'web.1', namespace: 'prod' },
    involvedObject: { kind: 'Pod', name: 'web', fieldPath: 'spec.containers{c}' },
    firstTimestamp: '2026-01-01T00:00:00Z',
    lastTimestamp: '2026-01-01T00:04:00Z',
    count: 3,
    type: 'Normal',
    reason: 'Pulled',
    message: ' done\n',
    source: { component: 'kubelet', host: 'node-a' },
  };
  t.deepEqual(event.cells(object, Date.parse('2026-01-01T00:05:00Z')), [
    '60s',
    'Normal',
    'Pulled',
    'pod/web',
    'spec.containers{c}',
    'kubelet, node-a',
    'done',
    '5m',
    3,
    'web.1',
  ]);
  t.is(event.selectableFields['involvedObject.name']?.(object), 'web');
});

test('a Lease needs a positive duration and a non-negative transition count', (t) => {
  const metadata = { name: 'l', namespace: 'kube-node-lease' };
  t.deepEqual(texts(lease.validate({ metadata, spec: { leaseDurationSeconds: 0, leaseTransitions: -1 } })), [
    'spec.leaseDurationSeconds: Invalid value: 0: must be greater than 0',
    'spec.leaseTransitions: Invalid value: -1: must be greater than or equal to 0',
  ]);
});
