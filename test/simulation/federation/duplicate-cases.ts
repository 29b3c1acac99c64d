/** Cases for StatefulSets and Jobs that run in every member. */
import type { FederationStory } from './federation-story.js';
import type { Case } from './trap-cases.js';

const ALL = { replicas: 'DuplicateAll' };
const isComplete = (s: FederationStory, job: string) => s.condition('Job', job, 'Complete')?.status === 'True';
const reasonOf = (s: FederationStory) => s.condition('Placement', 'default', 'Ready')?.reason;

export const duplicateCases: Readonly<Record<string, Case>> = {
  async 'a change to or from DuplicateAll stops no StatefulSet and repeats no Job'(s, rule) {
    await s.join(8, {}, {});
    await s.place({});
    await s.run('StatefulSet', 'db');
    await s.run('Job', 'once');
    await s.until(rule, () => s.total('db') === 1 && isComplete(s, 'once'));
    s.audit.duplicated.add('db');
    await s.patch('Placement', 'default', { spec: ALL });
    await s.untilRunning(rule, 'db', [1, 1]);
    await s.patch('Placement', 'default', { spec: { replicas: 'Duplicate' } });
    await s.until(rule, () => reasonOf(s) === 'StillDuplicated');
    await s.join(8, {});
    await s.holdsFor(60_000, rule, () => s.running('db').join() === '1,1,0');
    s.audit.mayLoseObjects.add('a').add('c');
    await s.patch('Placement', 'default', { spec: { clusters: { matchLabels: { name: 'b' } } } });
    await s.untilRunning(rule, 'db', [0, 1, 0]);
    await s.until(rule, () => s.condition('StatefulSet', 'db', 'Propagated')?.status === 'True');
    await s.patch('Placement', 'default', { spec: { clusters: null } });
    await s.holdsFor(60_000, rule, () => s.running('db').join() === '0,1,0');
  },

  async 'a duplicated Job runs once in each member, also in one that is absent'(s, rule) {
    const [, b] = await s.join(8, {}, {});
    s.audit.duplicated.add('kept').add('hook');
    await s.place({ ...ALL, rollout: { stagesBy: 'name' } });
    await s.cut(b);
    await s.run('Job', 'kept');
    await s.run('Job', 'hook', 1, true, { ttlSecondsAfterFinished: 3_600 });
    await s.until(rule, () => isComplete(s, 'kept') && reasonOf(s) === 'WaitingForMembers');
    await s.holdsFor(60_000, rule, () => !isComplete(s, 'hook'));
    b.isCut = false;
    await s.until(rule, () => b.find('Job', 'kept'));
    await s.holdsFor(15_000, rule, () => reasonOf(s) !== 'Ready');
    await s.until(rule, () => isComplete(s, 'hook') && b.find('Job', 'kept')?.['status']?.succeeded);
    s.expect(rule, s.get('Job', 'hook')!['status'].succeeded, 2);
    s.audit.mayLoseObjects.add('b');
    for (const clusters of [{ matchLabels: { name: 'a' } }, null]) {
      await s.patch('Placement', 'default', { spec: { clusters } });
      await s.holdsFor(60_000, rule, () => s.total('kept') === 0);
    }
  },

  async "an absent member keeps a hook's Secret, and a new one runs no hook of an uninstallation"(s, rule) {
    const [, b] = await s.join(8, {}, {});
    s.audit.duplicated.add('migrate').add('wipe');
    await s.place(ALL);
    await s.run('Job', 'wipe');
    await s.patch('Job', 'wipe', { metadata: { annotations: { 'helm.sh/hook': 'pre-delete' } } });
    await s.until(rule, () => isComplete(s, 'wipe'));
    const [c] = await s.join(8, {});
    // The second time, the member still has the first Job.
    for (const secretName of ['first', 'second']) {
      await s.cut(b);
      if (s.get('Job', 'migrate')) await s.remove('Job', 'migrate');
      await s.until(rule, () => !s.get('Job', 'migrate'));
      await s.create('Secret', secretName, {});
      await s.run('Job', 'migrate', 1, true, { volumes: [{ name: 'login', secret: { secretName } }] });
      await s.until(rule, () => isComplete(s, 'migrate'));
      await s.remove('Secret', secretName);
      await s.holdsFor(30_000, rule, () => s.get('Secret', `${secretName}.retained`));
      b.isCut = false;
      await s.until(rule, () => b.find('Secret', secretName));
      await s.until(rule, () => b.find('Job', 'migrate')?.['status']?.succeeded && !b.find('Secret', secretName));
    }
    await s.holdsFor(10_000, rule, () => !c.find('Job', 'wipe'));
  },
};
