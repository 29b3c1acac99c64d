import test from 'ava';
import type { AdmissionPlugin } from '../../../../runtime/writes/admission-plugin.js';
import { Admission } from '../../../../runtime/writes/admission.js';
import { ActorResourceClient } from '../../../../runtime/writes/actor-resource-client.js';
import type { ClientDependencies } from '../../../../runtime/writes/client-dependencies.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import { AlreadyExistsError } from '../../../../schemas/errors.js';
import { startStage } from '../../../harness/stage/stage.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { kindByType } from '../../../../schemas/kind-registry.js';

test('generateName is tried eight times, then fails with a retryable AlreadyExists', async (t) => {
  const names = new Set<string>();
  const ask = async ({ name }: { name: string }) => {
    names.add(name);
    throw new AlreadyExistsError({ group: '', resource: 'configmaps', name: name.split('/')[1]! });
  };
  const parts = {
    directory: { ask },
    admission: new Admission([]),
    guards: { namespaceUid: async () => '', definitionUid: () => undefined },
    random: new SystemRandom(),
    kindByType,
  };
  const client = new ActorResourceClient(parts as unknown as ClientDependencies, {
    username: 'u',
    groups: [],
    class: 'user',
  });
  const draft = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { generateName: 'a-', namespace: 'default' } };
  const error = await t.throwsAsync<Error & { details?: object }>(client.create('configmaps', draft));
  t.is(names.size, 8);
  const taken =
    /^configmaps "a-\w{5}" already exists, the server was not able to generate a unique name for the object$/;
  t.regex(error?.message ?? '', taken);
  t.like(error?.details, { kind: 'configmaps', retryAfterSeconds: 1 });
});

test('concurrent patches of one object take at most two attempts each', async (t) => {
  const plugin: AdmissionPlugin = { name: 'Any', handles: ({ operation }) => operation === 'UPDATE', check() {} };
  const { container } = await startStage({ plugins: [plugin] });
  let attempts = 0;
  const client = container
    .resolve(ActorResourceClient)
    .as({ username: 'u', groups: ['system:masters'], class: 'user' })
    .by((asks) => ({
      ask: (parameters) => {
        if (parameters.method === 'patch') attempts++;
        return asks.ask(parameters);
      },
    }));
  await client.create('configmaps', {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'a', namespace: 'default' },
  });
  const patch = (_: unknown, i: number) =>
    client.patch('configmaps', 'default/a', { patchType: 'merge', target: '', patch: { data: { [`k${i}`]: '' } } });
  await Promise.all(Array.from({ length: 100 }, patch));
  t.is(Object.keys((await client.read('configmaps', 'default/a'))!.object['data']).length, 100);
  t.true(attempts >= 100 && attempts <= 200, `${attempts} attempts`);
});

test('a status update omits the rest of the object, leaves it unchanged, and returns no body', async (t) => {
  const { controlPlane } = await startStage();
  const sent: unknown[] = [];
  const client = controlPlane.clientFor('test').by((asks) => ({
    ask: (parameters) => {
      sent.push(parameters.message);
      return asks.ask(parameters);
    },
  }));
  const node = { apiVersion: 'v1', kind: 'Node', metadata: { name: 'a' }, spec: { podCIDR: '10.0.0.0/24' } };
  const { stored } = await client.create('nodes', node);
  const status = { phase: 'Running' };
  const written = await client.updateStatus('nodes', 'a', stored.object.metadata.uid, () => status);
  t.deepEqual((sent.at(-1) as { object: KubeObject }).object['spec'], undefined);
  t.deepEqual([written?.result, written?.stored.bytes.length], ['updated', 0]);
  const { spec, status: now } = (await client.read('nodes', 'a'))!.object;
  t.like({ spec, status: now }, { spec: node.spec, status });
});

test('a UID supplied by a user is replaced, and one supplied by a system component is kept', async (t) => {
  const { controlPlane } = await startStage();
  const system = controlPlane.clientFor('test');
  const user = system.as({ username: 'u', groups: [], class: 'user' });
  const aMap = (name: string) => ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name, namespace: 'default', uid: 'former' },
  });
  t.is((await system.create('configmaps', aMap('ours'))).stored.object.metadata.uid, 'former');
  t.regex((await user.create('configmaps', aMap('theirs'))).stored.object.metadata.uid, /^[\da-f-]{36}$/);
});
