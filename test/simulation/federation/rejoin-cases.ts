/** Cases in which the hub loses a member's Works, while the member keeps their objects. */
import { BAD_IMAGE, imageOf } from './member-workloads.js';
import { MULTICLUSTER_VERSION, workNamespaceOf } from '../../../schemas/federation/cluster-profile.js';
import { type FederationStory, PROFILES } from './federation-story.js';
import type { SimMember } from './sim-member.js';
import { type Case, DIVIDE, only } from './trap-cases.js';
import { unmanagedIn } from '../../../schemas/federation/unmanaged-object.js';
import { WORK_TYPE } from '../../../schemas/federation/work.js';

async function rejoin(s: FederationStory, b: SimMember, labels = {}): Promise<void> {
  for (const secret of b.api.all('Secret')) b.api.remove(secret);
  b.restartAgent();
  b.isCut = false;
  const profile = { metadata: { name: 'b', labels }, spec: { clusterManager: { name: 'troupe' } } };
  await s.request('POST', PROFILES, { apiVersion: MULTICLUSTER_VERSION, kind: 'ClusterProfile', ...profile });
}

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
    await rejoin(s, b);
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

  async "a rejoined member's old Job does not count for a new one of the same name"(s, rule) {
    const [, b] = await s.join(10, {}, {});
    s.audit.duplicated.add('migrate');
    s.audit.mayLoseObjects.add('b');
    await s.place({ replicas: 'DuplicateAll' });
    const migrate = async () => {
      await s.run('Job', 'migrate');
      await s.until(rule, () => s.condition('Job', 'migrate', 'Complete')?.status === 'True');
    };
    await migrate();
    b.isCut = true;
    await s.request('DELETE', `${PROFILES}/b`);
    await s.until(rule, () =>
      s.hub.all(WORK_TYPE).every(({ metadata }) => metadata.namespace !== workNamespaceOf('b')),
    );
    await s.remove('Job', 'migrate');
    await s.until(rule, () => !s.get('Job', 'migrate'));
    await migrate();
    await rejoin(s, b);
    await s.until(rule, () => s.condition('Placement', 'default', 'Ready')?.message?.includes('another Job'));
    b.api.remove(b.find('Job', 'migrate')!);
    await s.until(rule, () => b.find('Job', 'migrate')?.['status']?.succeeded);
  },

  async 'a rollout stays halted when the member in which it failed is removed'(s, rule) {
    const [a, b] = await s.join(10, { ring: '1' }, { ring: '2' });
    await s.place({ rollout: { stagesBy: 'ring' } });
    await s.run('Deployment', 'web');
    await s.rolledOut('web');
    await s.setImage('web', BAD_IMAGE);
    await s.until(rule, () => s.condition('Placement', 'default', 'Ready')?.reason === 'RolloutHalted');
    a.isCut = true;
    await s.request('DELETE', `${PROFILES}/a`);
    await s.holdsFor(60_000, rule, () => imageOf(b.find('Deployment', 'web')!) === 'v1');
    await s.setImage('web', 'v2');
    await s.until(rule, () => b.running('web', 'v2') === 1);
  },

  async 'a finished Job does not run again in a member that rejoins, and its deletion reaches that member'(s, rule) {
    const [, b] = await s.join(10, {}, {});
    await s.place({ clusters: only('b') });
    await s.run('Job', 'migrate');
    await s.until(rule, () => s.condition('Job', 'migrate', 'Complete')?.status === 'True');
    const worksOfB = () => s.hub.all(WORK_TYPE).filter(({ metadata }) => metadata.namespace === workNamespaceOf('b'));
    const { uid } = b.find('Job', 'migrate')!.metadata;
    b.isCut = true;
    await s.request('DELETE', `${PROFILES}/b`);
    await s.until(rule, () => worksOfB().length === 0);
    await rejoin(s, b, { name: 'b' });
    await s.until(rule, () => worksOfB().some(({ metadata }) => metadata.name.startsWith('jobs-')));
    await s.holdsFor(10_000, rule, () => b.find('Job', 'migrate')?.metadata.uid === uid);
    await s.remove('Job', 'migrate');
    await s.until(rule, () => !b.find('Job', 'migrate'));
  },
};
