/** Cases in which a restored hub does not know where a StatefulSet runs. */
import { isHeld } from '../../../schemas/federation/cluster-profile.js';
import type { FederationStory } from './federation-story.js';
import type { Case } from './trap-cases.js';

const isReady = (s: FederationStory) => s.get('StatefulSet', 'db')!['status'].readyReplicas === 1;

export const restoreCases: Readonly<Record<string, Case>> = {
  async 'a restored hub does not place a StatefulSet again'(s, rule) {
    const [a, b] = await s.join(0, {}, {});
    await s.place({});
    await s.run('StatefulSet', 'db');
    await s.until(rule, () => s.condition('StatefulSet', 'db', 'Propagated')?.reason === 'Unschedulable');
    await s.cut(a);
    const backup = s.hub.backup();
    a.isCut = false;
    a.workloads.setCpus(2);
    await s.untilRunning(rule, 'db', [1, 0]);
    a.isCut = true;
    b.workloads.setCpus(10);
    await s.restore(backup);
    await s.holdsFor(80_000, rule, () => !b.find('StatefulSet', 'db'));
    a.isCut = false;
    await s.until(rule, () => isHeld(s.profile(a)));
    await s.resume();
    await s.until(rule, () => isReady(s));
    s.expect(rule, s.running('db'), [1, 0]);
  },

  async 'a StatefulSet that is applied again after a restore waits for a silent member'(s, rule) {
    const [a, b, c] = await s.join(0, {}, {}, {});
    await s.place({});
    await s.cut(c);
    await s.sleep(5_000);
    const backup = s.hub.backup();
    a.workloads.setCpus(2);
    await s.run('StatefulSet', 'db');
    await s.untilRunning(rule, 'db', [1, 0, 0]);
    a.isCut = true;
    b.workloads.setCpus(10);
    await s.restore(backup);
    await s.run('StatefulSet', 'db');
    await s.holdsFor(80_000, rule, () => !b.find('StatefulSet', 'db'));
    a.isCut = false;
    await s.until(rule, () => isHeld(s.profile(a)));
    await s.resume();
    await s.until('a member that was offline before does not hold it up', () => isReady(s));
    s.expect(rule, s.running('db'), [1, 0, 0]);
  },

  async 'a restored hub does not bring back a StatefulSet that has moved'(s, rule) {
    const [a, b] = await s.join(0, {}, {});
    a.workloads.setCpus(2);
    await s.place({});
    await s.run('StatefulSet', 'db');
    await s.until(rule, () => isReady(s));
    const backup = s.hub.backup();
    b.workloads.setCpus(10);
    await s.remove('StatefulSet', 'db');
    await s.run('StatefulSet', 'db');
    await s.untilRunning(rule, 'db', [0, 1]);
    await s.restore(backup);
    await s.until(rule, () => isHeld(s.profile(a)) && isHeld(s.profile(b)));
    a.failRequest = (_, kind) => (kind === 'StatefulSet' ? new Error('connection reset') : undefined);
    await s.resume();
    await s.until(rule, () => !isHeld(s.profile(a)));
    a.restartAgent();
    a.failRequest = () => undefined;
    await s.holdsFor(60_000, rule, () => s.running('db').join() === '0,1');
    s.expect(
      rule,
      [isReady(s), s.hub.get('allocations.troupe.dev', 'shop/statefulset-db')!['spec'].clusters[0].name],
      [true, 'b'],
    );
  },
};
