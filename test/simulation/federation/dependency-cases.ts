/** Cases in which a member runs a workload that is not the hub's latest, and must keep what that needs. */
import { BAD_IMAGE } from './member-workloads.js';
import { PROFILES } from './federation-story.js';
import { NAMESPACE } from './sim-member.js';
import { type Case, only } from './trap-cases.js';

const NEEDED = ['ConfigMap', 'Secret', 'ServiceAccount'] as const;

const podsOf = (name: string, image: string) => ({
  serviceAccountName: name,
  containers: [{ name: 'app', image, envFrom: [{ configMapRef: { name } }, { secretRef: { name } }] }],
});

export const dependencyCases: Readonly<Record<string, Case>> = {
  async 'members keep what the approved version needs, through an upgrade and a rollback'(s, rule) {
    const [, b] = await s.join(10, { ring: '1' }, { ring: '2' });
    const overrides = [{ clusters: only('c'), target: { kind: 'ConfigMap' }, patch: { data: { own: 'c' } } }];
    await s.place({ rollout: { stagesBy: 'ring' }, overrides });
    await s.run('Deployment', 'web');
    /** In Helm's order. */
    const release = async (name: string, image: string, earlier?: string) => {
      for (const kind of NEEDED) await s.create(kind, name, {});
      await s.patch('Deployment', 'web', { spec: { template: { spec: podsOf(name, image) } } });
      if (earlier) for (const kind of NEEDED) await s.remove(kind, earlier);
    };
    const isGone = (name: string) =>
      NEEDED.every((kind) => !s.get(kind, `${name}.retained`) && s.members.every((one) => !one.find(kind, name)));
    const uids = () => NEEDED.map((kind) => b.find(kind, 'one')?.metadata.uid).join();
    await release('one', 'v2');
    await s.rolledOut('web');
    const before = uids();
    await release('two', BAD_IMAGE, 'one');
    if (s.random.chance(0.5)) s.hub.crash();
    await s.holdsFor(60_000, rule, () => uids() === before);
    const [c] = await s.join(10, { ring: '2' });
    await s.until(rule, () => c.find('ConfigMap', 'one')?.['data'].own === 'c' && c.find('Secret', 'one'));
    await release('one', 'v2', 'two');
    await s.until(rule, () => isGone('two') && NEEDED.every((kind) => !s.get(kind, 'one.retained')));
    await s.holdsFor(10_000, rule, () => uids() === before);
    await release('three', 'v3', 'one');
    await s.until(rule, () => isGone('one'));
    await s.remove('Secret', 'three');
    await s.until(rule, () => !b.find('Secret', 'three'));
    await release('four', BAD_IMAGE, 'three');
    await s.remove('Deployment', 'web');
    await s.until(rule, () => isGone('three'));
  },

  async "a deselected member's Secrets stay current while it runs a workload, and keep their overrides"(s, rule) {
    const [a] = await s.join(10, { env: 'prod' }, {});
    const prod = { matchLabels: { env: 'prod' } };
    const overrides = [{ clusters: prod, target: { kind: 'Secret' }, patch: { data: { user: 'prod' } } }];
    await s.place({ clusters: prod, overrides });
    await s.place({ clusters: only('b'), workloads: { matchLabels: { app: 'other' } } }, 'other');
    await s.create('Secret', 'login', { data: { password: '1111' } });
    await s.run('StatefulSet', 'db', 1, true, { volumes: [{ name: 'login', secret: { secretName: 'login' } }] });
    await s.untilRunning(rule, 'db', [1, 0]);
    const login = () => a.find('Secret', 'login')?.['data'];
    await s.request('PATCH', `${PROFILES}/a`, { metadata: { labels: { env: 'typo' } } });
    await s.patch('Placement', 'default', { spec: { clusters: { matchLabels: { name: 'b', env: null } } } });
    await s.sleep(5_000);
    await s.create('Secret', 'unrelated', {});
    await s.patch('Secret', 'login', { data: { password: '2222' } });
    await s.until(rule, () => login()?.password === '2222');
    s.expect(rule, login().user, 'prod');
    await s.remove('Secret', 'login');
    await s.create('Secret', 'login', { data: { password: '3333' } });
    await s.until(rule, () => login()?.password === '3333');
    const annotations = { 'troupe.dev/permitted-clusters': 'name=b' };
    await s.request('PATCH', `/api/v1/namespaces/${NAMESPACE}`, { metadata: { annotations } });
    await s.sleep(5_000);
    await s.patch('Secret', 'login', { data: { password: '4444' } });
    await s.holdsFor(10_000, rule, () => login().password === '3333' && !a.find('Secret', 'unrelated'));
  },
};
