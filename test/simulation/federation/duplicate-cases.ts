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
    await s.until(rule, () => isComplete(s, 'hook') && b.find('Job', 'kept')?.['status']?.succeeded);
    s.expect(rule, s.get('Job', 'hook')!['status'].succeeded, 2);
    s.audit.mayLoseObjects.add('b');
    for (const clusters of [{ matchLabels: { name: 'a' } }, null]) {
      await s.patch('Placement', 'default', { spec: { clusters } });
      await s.holdsFor(60_000, rule, () => s.total('kept') === 0);
    }
  },
};
