import test from 'ava';
import type { AdmissionPlugin, AdmissionRequest, WriteKind } from '../../../../runtime/writes/admission-plugin.js';
import { TypeCaches } from '../../../../runtime/views/type-caches.js';
import {
  ConflictError,
  ForbiddenError,
  InvalidError,
  NotFoundError,
  TimeoutError,
} from '../../../../schemas/errors.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { ComponentClients } from '../../../../server/wiring/component-clients.js';
import { PORTS, type WiringPorts } from '../../../../server/wiring/wiring-ports.js';
import { createContainer } from '../../../../server/wiring/wiring.js';
import { startStage } from '../../../harness/stage/stage.js';

const ANNA = { username: 'anna', groups: [], class: 'user' } as const;
const key = 'default/a';
const aMap = (data: object = { key: 'value' }, metadata: object = {}): any => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name: 'a', namespace: 'default', ...metadata },
  data,
});
const patch = (data: object) => ({ patchType: 'merge', patch: { data }, target: '' }) as const;
const ofMaps = ({ definition }: WriteKind) => definition.type === 'configmaps';

/** A plugin that records the requests it sees at each stage. */
function recorder(more: Partial<AdmissionPlugin> = {}) {
  const seen: { stage: string; request: AdmissionRequest }[] = [];
  const plugIn: AdmissionPlugin = {
    name: 'Recorder',
    handles: ofMaps,
    change: (request, round) => void seen.push({ stage: `change ${round}`, request }),
    check: (request) => void seen.push({ stage: 'check', request }),
    ...more,
  };
  return { seen, plugIn, stages: () => seen.map(({ stage }) => stage) };
}

async function open(t: { teardown(end: () => void): void }, ...plugins: AdmissionPlugin[]) {
  const { container, controlPlane } = await startStage({ plugins });
  t.teardown(() => controlPlane.stop());
  return {
    ports: container.resolve<WiringPorts>(PORTS),
    controlPlane,
    client: controlPlane.clientFor('gateway').as(ANNA),
  };
}

test('plugins see the result of a patch and its sender, under one request ID in all stages', async (t) => {
  const { seen, plugIn, stages } = recorder();
  const { client } = await open(t, plugIn);
  await client.create('configmaps', aMap());
  seen.length = 0;
  await client.patch('configmaps', key, patch({ other: 'x' }));
  t.deepEqual(stages(), ['change 1', 'check']);
  t.is(new Set(seen.map(({ request }) => request.id)).size, 1);
  for (const { request } of seen) {
    t.deepEqual([request.operation, request.originator.username, request.key], ['UPDATE', 'anna', key]);
    t.deepEqual(request.object?.['data'], { key: 'value', other: 'x' });
    t.deepEqual(request.oldObject?.['data'], { key: 'value' });
  }
});

test('fields added by a plugin have no manager, and an external mutation reruns the mutating stage', async (t) => {
  const { plugIn, stages } = recorder();
  const adding: AdmissionPlugin = {
    name: 'Adding',
    handles: ofMaps,
    isExternal: true,
    change: ({ object }) =>
      object?.['data'].by ? undefined : { ...object!, data: { ...object?.['data'], by: 'plug-in' } },
  };
  const { client } = await open(t, adding, plugIn);
  const made = await client.create('configmaps', aMap(), { fieldManager: 'anna' });
  t.deepEqual(made.stored.object['data'], { key: 'value', by: 'plug-in' });
  t.deepEqual(stages(), ['change 1', 'change 2', 'check']);
  const { stored } = await client.patch('configmaps', key, {
    ...patch({ by: null, other: 'x' }),
    fieldManager: 'anna',
  });
  t.deepEqual(stored.object['data'], { key: 'value', other: 'x', by: 'plug-in' });
  const owned = Buffer.from(stored.bytes).toString();
  t.regex(owned, /"f:other"/);
  t.notRegex(owned, /"f:by"/);
});

test('an invalid object reaches mutating plugins but not validating plugins', async (t) => {
  const { plugIn, stages } = recorder();
  const { client } = await open(t, plugIn);
  await t.throwsAsync(client.create('configmaps', aMap({ 'no key': 'x' })), { instanceOf: InvalidError });
  t.deepEqual(stages(), ['change 1']);
});

test('plugins see the object being deleted, and a denial keeps it unless it has expired', async (t) => {
  const refusing = recorder({
    check: ({ operation, object, oldObject }) => {
      if (operation !== 'DELETE') return;
      t.deepEqual([object, oldObject?.['data']], [undefined, { key: 'value' }]);
      throw new ForbiddenError({ group: '', resource: 'configmaps', name: 'a' }, 'it stays');
    },
  });
  const { client } = await open(t, refusing.plugIn);
  await client.create('configmaps', aMap());
  await t.throwsAsync(client.delete('configmaps', key), { message: 'configmaps "a" is forbidden: it stays' });
  t.truthy(await client.read('configmaps', key));
  t.is((await client.delete('configmaps', key, {}, { isExpiry: true })).result, 'deleted');
});

test('plugins see a subresource write as the kind of the subresource', async (t) => {
  const { seen, plugIn } = recorder({ handles: ({ subresource }) => subresource === 'scale' });
  const { client } = await open(t, plugIn);
  const labels = { app: 'a' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'c', image: 'i' }] } };
  const spec = { replicas: 1, selector: { matchLabels: labels }, template };
  await client.create('deployments.apps', {
    ...aMap(),
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    data: undefined,
    spec,
  });
  const scaled = { patchType: 'merge', patch: { spec: { replicas: 3 } }, target: 'scale' } as const;
  await client.patch('deployments.apps', key, scaled);
  t.deepEqual(
    seen.map(({ request: { object, oldObject } }) => [object?.kind, object?.['spec'], oldObject?.['spec']]),
    Array.from({ length: 2 }, () => ['Scale', { replicas: 3 }, { replicas: 1 }]),
  );
});

test('admission reruns if it saw a stale object, unless the client specified a resourceVersion', async (t) => {
  const { seen, plugIn } = recorder();
  const { ports, controlPlane, client } = await open(t);
  const old = (await client.create('configmaps', aMap())).stored;
  const stale = {
    uid: old.object.metadata.uid,
    object: old.object,
    bytes: old.bytes,
    resourceVersion: old.resourceVersion,
  };
  await client.patch('configmaps', key, patch({ key: 'new' }));
  const { caches } = controlPlane;
  const lagging: any = {
    of: (type: string) => caches.of(type),
    loaded: (type: string) => (type === 'configmaps' ? { get: () => stale } : caches.loaded(type)),
  };
  const container = createContainer({ ...ports, plugins: [plugIn] });
  container.registerInstance(TypeCaches, lagging);
  const behind = container.resolve(ComponentClients).clientFor('test').as(ANNA);
  const { stored } = await behind.patch('configmaps', key, patch({ other: 'x' }));
  t.deepEqual(stored.object['data'], { key: 'new', other: 'x' });
  const olds = seen.filter(({ stage }) => stage === 'check').map(({ request }) => request.oldObject?.['data'].key);
  t.deepEqual(olds, ['value', 'new']);
  const replacement = aMap({}, { resourceVersion: old.resourceVersion, uid: old.object.metadata.uid }) as KubeObject;
  await t.throwsAsync(behind.replace('configmaps', replacement), { instanceOf: ConflictError });
  await t.throwsAsync(client.patch('configmaps', 'default/gone', patch({})), { instanceOf: NotFoundError });
});

test('a reservation is acquired after validation, kept on success, and released if nothing is written', async (t) => {
  const told: string[] = [];
  const quota: AdmissionPlugin = {
    name: 'Quota',
    handles: (write) => ofMaps(write) && write.operation === 'CREATE',
    reserve: ({ key: name }) => ({
      acquire: async () => void told.push(`take ${name}`),
      settle: async (written) => void told.push(written ? `keep ${written.stored.object.metadata.name}` : 'give back'),
    }),
  };
  const { controlPlane, client } = await open(t, recorder({ check: () => void told.push('check') }).plugIn, quota);
  await client.create('configmaps', aMap());
  t.deepEqual(told.splice(0), ['check', `take ${key}`, 'keep a']);
  await t.throwsAsync(client.create('configmaps', aMap()));
  t.deepEqual(told.splice(0), ['check', `take ${key}`, 'give back']);
  await client.create('configmaps', aMap({}, { name: 'dry' }), { dryRun: true });
  t.deepEqual(told.splice(0), ['check', 'take default/dry', 'give back']);
  // After a timeout the write may still happen, so only a controller can settle the reservation.
  const lost = controlPlane.clientFor('gateway').by(() => ({
    ask: async () => {
      throw new TimeoutError('too late');
    },
  }));
  await t.throwsAsync(lost.create('configmaps', aMap({}, { name: 'b' })), { instanceOf: TimeoutError });
  t.deepEqual(told, ['check', 'take default/b']);
});

test('whether a plugin handles a write is cached until the plugin signals a change', async (t) => {
  let asked = 0;
  let isOn = false;
  let again = () => {};
  const { plugIn, stages } = recorder({
    handles: (write) => {
      if (ofMaps(write)) asked++;
      return isOn && ofMaps(write);
    },
    onChange: (listener) => (again = listener),
  });
  const { client } = await open(t, plugIn);
  for (const name of ['a', 'b', 'c']) await client.create('configmaps', aMap({}, { name }));
  t.deepEqual([asked, stages()], [1, []]);
  isOn = true;
  again();
  await client.create('configmaps', aMap({}, { name: 'd' }));
  t.deepEqual(stages(), ['change 1', 'check']);
});

test('a delete with a stale resourceVersion precondition is rejected, even when plugins handle it', async (t) => {
  const { client } = await open(t);
  const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'a', namespace: 'default' } };
  const { stored } = await client.create('services', { ...service, spec: { ports: [{ port: 80 }] } });
  const labels = { patchType: 'merge', patch: { metadata: { labels: { a: 'b' } } }, target: '' } as const;
  const newer = await client.patch('services', key, labels);
  const ofVersion = ({ resourceVersion }: { resourceVersion: string }) => ({ preconditions: { resourceVersion } });
  await t.throwsAsync(client.delete('services', key, ofVersion(stored)), { instanceOf: ConflictError });
  t.truthy(await client.read('services', key));
  t.is((await client.delete('services', key, ofVersion(newer.stored))).result, 'deleted');
});

test('plugin warnings reach the client, whether or not the write succeeds', async (t) => {
  const { plugIn } = recorder({
    check({ operation, warnings }) {
      warnings.push(operation);
      if (operation === 'DELETE') throw new ForbiddenError({ group: '', resource: 'configmaps', name: 'a' }, 'no');
    },
  });
  const { controlPlane } = await open(t, plugIn);
  const warnings: string[] = [];
  const client = controlPlane.clientFor('gateway').as({ ...ANNA, warnings });
  await client.create('configmaps', aMap());
  await client.patch('configmaps', key, patch({ other: 'x' }));
  await t.throwsAsync(client.delete('configmaps', key));
  t.deepEqual(warnings, ['CREATE', 'UPDATE', 'DELETE']);
});

test('a new object that one plugin can skip is still validated by the others', async (t) => {
  const canSkip = ({ object }: AdmissionRequest) => object?.['data'].key === 'free';
  const [some, all] = [recorder({ canSkip }), recorder()];
  const { client } = await open(t, some.plugIn, all.plugIn);
  await client.create('configmaps', aMap({ key: 'free' }));
  await client.create('configmaps', aMap({ key: 'other' }, { name: 'b' }));
  t.deepEqual(some.stages(), ['change 1', 'change 1', 'check']);
  t.deepEqual(all.stages(), ['change 1', 'check', 'change 1', 'check']);
});

test('plugins see the options of the request', async (t) => {
  const { seen, plugIn } = recorder({ check: () => undefined });
  const { client } = await open(t, plugIn);
  await client.create('configmaps', aMap(), { fieldManager: 'anna', fieldValidation: 'Strict' });
  await client.delete('configmaps', key, { propagationPolicy: 'Foreground' });
  const [{ fieldManager, fieldValidation }, { propagationPolicy }] = seen.map(({ request }) => request.options) as any;
  t.deepEqual([fieldManager, fieldValidation, propagationPolicy], ['anna', 'Strict', 'Foreground']);
});

test('a patch without a resourceVersion succeeds although other writes overtake it repeatedly', async (t) => {
  let overtaken = 0;
  const { plugIn } = recorder({
    check: async ({ originator, operation }) => {
      if (operation !== 'UPDATE' || originator.username !== 'anna' || overtaken === 10) return;
      await controlPlane.clientFor('test').patch('configmaps', key, patch({ key: `${++overtaken}` }));
    },
  });
  const { client, controlPlane } = await open(t, plugIn);
  await client.create('configmaps', aMap());
  const { stored } = await client.patch('configmaps', key, patch({ other: 'x' }));
  t.deepEqual(stored.object['data'], { key: '10', other: 'x' });
});
