import test from 'ava';
import { plugInChoice } from '../../../admission/optional-plugins.js';
import { startStage } from '../../harness/stage/stage.js';

const aMap = (namespace: string, name = 'a') => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, namespace },
});

async function start(enabled: readonly string[]) {
  const choice = plugInChoice({
    enabled,
    disabled: [],
    configurationOf: () => undefined,
    reviewsBy: () => () => Promise.reject(new Error('nobody is asked')),
  });
  const { controlPlane } = await startStage({ pluginSelection: choice });
  const system = controlPlane.clientFor('test');
  const namespaceOf = async (name: string) => (await system.read('namespaces', name))?.object['status'];
  return { system, user: system.as({ username: 'jane', groups: [], class: 'user' }), namespaceOf };
}

test('NamespaceAutoProvision creates a missing namespace for a user, even with concurrent requests', async (t) => {
  const { user, system, namespaceOf } = await start(['NamespaceAutoProvision']);
  await Promise.all(['a', 'b', 'c'].map((name) => user.create('configmaps', aMap('shop', name))));
  t.deepEqual(await namespaceOf('shop'), { phase: 'Active' });

  await t.throwsAsync(user.create('configmaps', aMap('other'), { dryRun: true }), {
    message: 'namespaces "other" not found',
  });
  await t.throwsAsync(system.create('configmaps', aMap('other')), { message: 'namespaces "other" not found' });
  t.is(await namespaceOf('other'), undefined, 'neither a dry run nor a controller creates a namespace');
  await t.throwsAsync(user.create('configmaps', aMap('No_Name')), {
    message: /^configmaps "a" is forbidden: Namespace "No_Name" is invalid: metadata.name: /,
  });
});

test('without NamespaceAutoProvision, a create in a missing namespace fails', async (t) => {
  const { user, namespaceOf } = await start([]);
  await t.throwsAsync(user.create('configmaps', aMap('shop')), { message: 'namespaces "shop" not found' });
  t.is(await namespaceOf('shop'), undefined);
});
