/** Cases in which a change could be lost, repeated or undone. Most follow other federations' bug reports. */
import { BAD_IMAGE } from './member-workloads.js';
import { type Case, DIVIDE, only } from './trap-cases.js';

export const changeCases: Readonly<Record<string, Case>> = {
  /** karmada#3171 and ocm#1203. */
  async 'another selection moves a CronJob, and repeats no Job'(s, rule) {
    const [a, b] = await s.join(10, {}, {});
    await s.place({ clusters: only('a') });
    const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'app', image: 'v1' }] } };
    await s.create('CronJob', 'report', { spec: { schedule: '* * * * *', jobTemplate: { spec: { template } } } });
    await s.run('Job', 'migrate');
    await s.until(rule, () => s.condition('Job', 'migrate', 'Complete'));
    const setStatus = (status: object) => a.api.put({ ...a.find('CronJob', 'report')!, status });
    setStatus({ active: [{ kind: 'Job', name: 'report-1' }] });
    await s.until(rule, () => s.get('CronJob', 'report')!['status'].active);
    s.audit.mayLoseObjects.add('CronJob');
    await s.patch('Placement', 'default', { spec: { clusters: only('b') } });
    await s.holdsFor(10_000, rule, () => a.find('CronJob', 'report') && !b.find('CronJob', 'report'));
    b.onChange.push((object) => object?.kind === 'CronJob' && s.expect(rule, a.find('CronJob', 'report'), undefined));
    setStatus({});
    await s.until(rule, () => b.find('CronJob', 'report'));
    s.expect(rule, b.find('Job', 'migrate'), undefined);
  },

  /** fleet#594 and ocm#632. */
  async "an offline member's failure does not outlast its fix, and quick changes leave nothing behind"(s, rule) {
    const [a] = await s.join(10, { ring: '1' }, { ring: '2' });
    await s.place({ rollout: { stagesBy: 'ring' } });
    await s.run('Deployment', 'web');
    await s.rolledOut('web');
    await s.setImage('web', BAD_IMAGE);
    await s.until(rule, () => s.condition('Placement', 'default', 'Ready')?.reason === 'RolloutHalted');
    await s.cut(a);
    await s.setImage('web', 'v2');
    await s.until(rule, () => s.condition('Placement', 'default', 'Ready')?.status === 'True');
    a.isCut = false;
    for (let ms = 0; ms < 40; ms += 4) {
      await s.create('ConfigMap', `brief-${ms}`, {});
      await s.sleep(ms);
      await s.remove('ConfigMap', `brief-${ms}`);
    }
    await s.untilRunning(rule, 'web', [1, 1], 'v2');
    await s.sleep(5_000);
    s.expect(
      rule,
      s.members.flatMap(({ api }) => api.all('ConfigMap')),
      [],
    );
  },

  /** The winner's first reconcile after the restart waits for a bid, so only its Allocation can protect its award. */
  async 'a restarted hub sells nothing that it has awarded'(s, rule) {
    const [a, b] = await s.join(0, {}, {});
    a.workloads.setCpus(3);
    await s.place(DIVIDE);
    await s.run('Deployment', 'loser', 1);
    await s.rolledOut('loser');
    const failFor = (verbs: readonly string[]) => (verb: string, _: unknown, name?: string) =>
      name === 'winner' && verbs.includes(verb) ? new Error('connection reset') : undefined;
    a.failRequest = failFor(['apply']);
    for (const name of ['winner', 'loser']) {
      await (name === 'winner' ? s.run('Deployment', name, 3) : s.patch('Deployment', name, { spec: { replicas: 3 } }));
      await s.until(rule, () => s.condition('Deployment', name, 'Propagated')?.reason === 'Unschedulable');
    }
    a.failRequest = failFor(['apply', 'dryRun']);
    b.isCut = true;
    s.hub.crash();
    a.restartAgent();
    await s.holdsFor(20_000, rule, () => s.total('loser') === 1);
    a.failRequest = () => undefined;
    await s.untilRunning(rule, 'winner', [2, 0]);
  },

  /** karmada#1273, for a scaler that the hub does not know. */
  async "a member's own scaler keeps its replicas"(s, rule) {
    const [a] = await s.join(10, {}, {});
    await s.place({});
    await s.run('Deployment', 'web');
    await s.patch('Deployment', 'web', { metadata: { annotations: { 'troupe.dev/member-scaled': 'true' } } });
    await s.until(rule, () => a.find('Deployment', 'web')?.metadata.annotations?.['troupe.dev/member-scaled']);
    const scaled = a.find('Deployment', 'web')!;
    a.api.put({ ...scaled, spec: { ...scaled['spec'], replicas: 3 } });
    await s.setImage('web', 'v2');
    await s.rolledOut('web');
    s.expect(rule, s.running('web', 'v2'), [3, 1]);
  },

  async 'the first member that reconnects to a restarted hub does not win everything'(s, rule) {
    const [, ...late] = await s.join(10, {}, {}, {});
    await s.place(DIVIDE);
    await s.run('Deployment', 'web', 3);
    await s.untilRunning(rule, 'web', [1, 1, 1]);
    s.hub.crash();
    for (const member of late) member.isCut = true;
    await s.patch('Deployment', 'web', { spec: { replicas: 6 } });
    await s.sleep(10_000);
    for (const member of late) member.isCut = false;
    await s.untilRunning(rule, 'web', [2, 2, 2]);
  },
};
