/** Cases in which a member must not run a workload before its namespace's restrictions are in force there. */
import { StatusError } from '../../../schemas/errors.js';
import { requireThat } from './admission-cases.js';
import { type Case, only } from './trap-cases.js';

export const restrictionCases: Readonly<Record<string, Case>> = {
  async "a member gets no workload before its namespace's quota and policies are in force"(s, rule) {
    const [a, b] = await s.join(10, {}, {});
    const isAbsent = () => !a.find('Deployment', 'web');
    a.failRequest = (verb, kind) =>
      verb === 'apply' && kind === 'NetworkPolicy' ? new StatusError(500, 'InternalError', 'webhook') : undefined;
    await s.create('NetworkPolicy', 'deny', { spec: { podSelector: {} } });
    // The hub can send b no quota.
    await requireThat(s, 'resourcequotas', 'object.spec.hard.size() == 1');
    const patch = { spec: { hard: { secrets: '9' } } };
    await s.place({ overrides: [{ clusters: only('b'), target: { kind: 'ResourceQuota' }, patch }] });
    await s.create('ResourceQuota', 'small', { spec: { hard: { pods: '2' } } });
    await s.run('Deployment', 'web', 2, false);
    await s.until(rule, () => a.find('ResourceQuota', 'small') && b.find('NetworkPolicy', 'deny'));
    await s.holdsFor(5_000, rule, isAbsent);
    a.failRequest = () => undefined;
    await s.until(rule, () => a.find('NetworkPolicy', 'deny'));
    a.restartAgent();
    await s.holdsFor(5_000, rule, isAbsent);
    a.api.put({ ...a.find('ResourceQuota', 'small')!, status: { hard: { pods: '2' }, used: { pods: '0' } } });
    await s.until(rule, () => a.running('web') > 0);
    await s.holdsFor(5_000, rule, () => !b.find('Deployment', 'web'));
    s.expect(rule, b.find('ResourceQuota', 'small') === undefined, true);
    await s.remove('ResourceQuota', 'small');
    await s.until(rule, () => b.running('web') > 0);
  },
};
