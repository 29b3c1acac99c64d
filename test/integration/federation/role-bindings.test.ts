import test from 'ava';
import { type Manifest, REMOVAL_ANNOTATION } from '../../../schemas/federation/work.js';
import { HubStage } from './hub-stage.js';

const apiVersion = 'rbac.authorization.k8s.io/v1';
const role = (kind: string, verb?: string): Manifest => ({
  apiVersion,
  kind,
  metadata: { name: 'keeper', ...(kind === 'Role' && { namespace: 'shop' }) },
  ...(verb && { rules: [{ apiGroups: [''], resources: ['resourcequotas'], verbs: [verb] }] }),
});
const binding = (kind: string, name: string, users = ['jane']): Manifest => ({
  apiVersion,
  kind: 'RoleBinding',
  metadata: { name, namespace: 'shop' },
  roleRef: { kind, name },
  subjects: users.map((user) => ({ kind: 'User', name: user })),
});

test('the standard roles can be bound', async (t) => {
  const eu = await (await HubStage.start(t)).join('eu');
  for (const name of ['view', 'edit', 'admin', 'cluster-admin']) {
    await eu.put(name, binding('ClusterRole', name));
    await eu.reported(name, 'Applied');
    t.truthy(eu.api.find('RoleBinding', 'shop', name));
  }
});

for (const kind of ['Role', 'ClusterRole']) {
  test(`a binding waits for its ${kind} from the hub`, async (t) => {
    const eu = await (await HubStage.start(t)).join('eu');
    await eu.put('binding', binding(kind, 'keeper'));
    t.is(await eu.reported('binding', 'Applied', 'Unknown'), 'NotFound');
    await eu.put('role', role(kind, 'get'));
    await eu.reported('binding', 'Applied');
    t.truthy(eu.api.find('RoleBinding', 'shop', 'keeper'));
  });

  test(`a member's own ${kind} is not bound, even if it is adopted without rules`, async (t) => {
    const hub = await HubStage.start(t);
    const eu = await hub.join('eu');
    eu.api.put(role(kind, 'delete'));
    await eu.put('role', role(kind, 'get'));
    await eu.put('binding', binding(kind, 'keeper'));
    t.is(await eu.reported('binding', 'Applied', 'False'), 'Forbidden');
    // A server-side apply keeps the fields of other managers.
    const apply = eu.api.apply.bind(eu.api);
    eu.api.apply = (manifest) => apply(manifest.kind === kind ? { ...role(kind, 'delete'), ...manifest } : manifest);
    await eu.put('role', role(kind), { adopt: true });
    await eu.reported('role', 'Applied');
    await hub.wait(60_000);
    t.deepEqual(eu.api.all('RoleBinding'), []);
  });
}

test("an existing binding to a member's role can lose subjects, and gains none, also not by its release", async (t) => {
  const eu = await (await HubStage.start(t)).join('eu');
  eu.api.put(role('Role', 'delete'));
  eu.api.put(binding('Role', 'keeper', ['jane', 'bob']));
  await eu.put('binding', binding('Role', 'keeper'), { adopt: true });
  await eu.reported('binding', 'Applied');
  const wider = binding('Role', 'keeper', ['jane', 'eve']);
  await eu.put('binding', wider);
  await eu.reported('binding', 'Applied', 'False');
  const metadata = { ...wider.metadata, annotations: { [REMOVAL_ANNOTATION]: 'Release' } };
  await eu.put('binding', { ...wider, metadata }, { tombstone: 'Orphan' });
  await eu.reported('binding', 'Deleted');
  t.deepEqual(eu.api.all('RoleBinding')[0]!['subjects'], [{ kind: 'User', name: 'jane' }]);
});
