import test from 'ava';
import { plugInChoice } from '../../../admission/optional-plugins.js';
import { startStage } from '../../harness/stage.js';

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

test('with NamespaceAutoProvision a user’s first objects bring their namespace along, however many come at once', async (t) => {
  const { user, system, namespaceOf } = await start(['NamespaceAutoProvision']);
  await Promise.all(['a', 'b', 'c'].map((name) => user.create('configmaps', aMap('shop', name))));
  t.deepEqual(await namespaceOf('shop'), { phase: 'Active' });

  await t.throwsAsync(user.create('configmaps', aMap('other'), { dryRun: true }), {
    message: 'namespaces "other" not found',
  });
  await t.throwsAsync(system.create('configmaps', aMap('other')), { message: 'namespaces "other" not found' });
  t.is(await namespaceOf('other'), undefined, 'neither a dry run nor a controller makes one');
  await t.throwsAsync(user.create('configmaps', aMap('No_Name')), {
    message: /^configmaps "a" is forbidden: Namespace "No_Name" is invalid: metadata.name: /,
  });
});

test('without it nobody gets a namespace that he didn’t make', async (t) => {
  const { user, namespaceOf } = await start([]);
  await t.throwsAsync(user.create('configmaps', aMap('shop')), { message: 'namespaces "shop" not found' });
  t.is(await namespaceOf('shop'), undefined);
});
