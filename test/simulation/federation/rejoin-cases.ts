/** Cases in which the hub loses a member's Works, while the member keeps their objects. */
import { MULTICLUSTER_VERSION, workNamespaceOf } from '../../../schemas/federation/cluster-profile.js';
import { PROFILES } from './federation-story.js';
import { type Case, DIVIDE } from './trap-cases.js';
import { unmanagedIn } from '../../../schemas/federation/unmanaged-object.js';

export const rejoinCases: Readonly<Record<string, Case>> = {
  async 'a member that rejoins gives up its old share, and reports what the hub has deleted'(s, rule) {
    const [a, b] = await s.join(10, {}, {});
    await s.place(DIVIDE);
    await s.create('ConfigMap', 'old', {});
    await s.run('Deployment', 'web', 6);
    await s.untilRunning(rule, 'web', [3, 3]);
    b.isCut = true;
    await s.request('DELETE', `${PROFILES}/b`);
    await s.untilRunning(rule, 'web', [6, 3]);
    await s.remove('ConfigMap', 'old');
    await s.cut(a);
    for (const secret of b.api.all('Secret')) b.api.remove(secret);
    b.restartAgent();
    b.isCut = false;
    const profile = { metadata: { name: 'b' }, spec: { clusterManager: { name: 'troupe' } } };
    await s.request('POST', PROFILES, { apiVersion: MULTICLUSTER_VERSION, kind: 'ClusterProfile', ...profile });
    await s.holdsFor(30_000, 'it keeps its share while the others may not run', () => b.running('web') === 3);
    a.isCut = false;
    await s.until(rule, () => s.total('web') === 6);
    const reported = () => unmanagedIn(s.profile(b).status).map(({ object }) => object);
    await s.until(rule, () => /^ConfigMap \w+\/old$/.test(String(reported())));
  },

  async 'a member gets updates again after its namespace at the hub was deleted'(s, rule) {
    await s.join(10, {});
    await s.place({});
    await s.run('Deployment', 'web', 2);
    await s.untilRunning(rule, 'web', [2]);
    const uidOf = () => s.hub.get('namespaces', workNamespaceOf('a'))?.metadata.uid;
    const before = uidOf();
    await s.request('DELETE', `/api/v1/namespaces/${workNamespaceOf('a')}`);
    await s.until(rule, () => uidOf() !== before);
    await s.setImage('web', 'v2');
    await s.untilRunning(rule, 'web', [2], 'v2');
  },
};
