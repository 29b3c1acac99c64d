/** Ten faults that users of other federations have reported, each with the rule that prevents it. */
import { StatusError } from '../../../schemas/errors.js';
import { isHeld } from '../../../schemas/federation/cluster-profile.js';
import { workNameOf } from '../../../schemas/federation/allocation.js';
import { isRolledOut } from './federation-audit.js';
import type { FederationStory } from './federation-story.js';
import { BAD_IMAGE, imageOf } from './member-workloads.js';

/** `rule` is the case's name. */
export type Case = (story: FederationStory, rule: string) => Promise<void>;

export const DIVIDE = { replicas: 'Divide' };
export const FENCE = { 'troupe.dev/fenced': 'true' };
export const only = (...values: readonly string[]) => ({ matchExpressions: [{ key: 'name', operator: 'In', values }] });

export const trapCases: Readonly<Record<string, Case>> = {
  async 'lost contact never removes anything'(s, rule) {
    const [a] = await s.join(10, {}, {}, {});
    await s.place(DIVIDE);
    await s.create('ConfigMap', 'settings', { data: { a: 'b' } });
    await s.run('Deployment', 'web', 6);
    await s.rolledOut('web');
    const isUnchanged = () =>
      s.running('web').join() === '2,2,2' && s.members.every((one) => one.find('ConfigMap', 'settings'));
    await s.cut(a);
    await s.holdsFor(360_000, rule, isUnchanged);
    s.expect(rule, s.get('Deployment', 'web')!['status'].availableReplicas, 4);
    s.hub.crash(60_000);
    a.isCut = false;
    a.api.remove(a.find('ConfigMap', 'settings')!);
    await s.until('drift is repaired without the hub', isUnchanged, 5_000);
    await s.holdsFor(100_000, rule, isUnchanged);
    await s.rolledOut('web');
  },

  async 'only a tombstone deletes'(s, rule) {
    const [a] = await s.join(10, {}, {});
    await s.place({});
    await s.create('ConfigMap', 'old', {});
    await s.until(rule, () => s.condition('Placement', 'default', 'Ready')?.status === 'True');
    const backup = s.hub.backup();
    await s.run('Deployment', 'web', 2);
    await s.rolledOut('web');
    await s.restore(backup);
    await s.until(rule, () => s.members.every((member) => isHeld(s.profile(member))));
    await s.resume();
    await s.remove('Placement', 'default');
    await s.holdsFor(60_000, rule, () => s.total('web') === 4 && a.find('ConfigMap', 'old'));
    await s.remove('ConfigMap', 'old');
    await s.until(rule, () => !a.find('ConfigMap', 'old'));
  },

  async 'the replacement is won first'(s, rule) {
    const [a] = await s.join(10, {});
    const [b] = await s.join(0, {});
    await s.place({ clusters: only('a'), workloads: { matchLabels: { app: 'copy' } } }, 'copies');
    await s.place({ ...DIVIDE, clusters: only('a') });
    await s.create('ConfigMap', 'settings', {});
    await s.run('Deployment', 'web', 3);
    await s.run('Deployment', 'copy', 1, false);
    await s.until(rule, () => s.total('web') + s.total('copy') === 4);
    s.audit.mayLoseObjects.add('a');
    b.workloads.startMs = 20_000;
    const isServing = () =>
      s.total('web') >= 3 && s.total('copy') >= 1 && (a.running('web') === 0 || a.find('ConfigMap', 'settings'));
    for (const name of ['misspelled', 'b']) {
      for (const placement of ['copies', 'default'])
        await s.patch('Placement', placement, { spec: { clusters: only(name) } });
      await s.holdsFor(40_000, rule, isServing);
    }
    b.workloads.setCpus(10);
    await s.holdsFor(70_000, rule, isServing);
    await s.until(rule, () => a.api.all('Pod').length === 0 && !a.find('ConfigMap', 'settings'));
  },

  async 'an error means unknown, and is retried'(s, rule) {
    const [a] = await s.join(10, {}, {});
    await s.place({ ...DIVIDE, failover: { after: '10s' } });
    await s.run('Deployment', 'web', 4);
    await s.rolledOut('web');
    for (const code of [500, 403]) {
      s.count('webhook error');
      a.failRequest = (_, kind) =>
        kind === 'Deployment' ? new StatusError(code, 'Forbidden', 'the webhook failed') : undefined;
      await s.setImage('web', `v${code}`);
      await s.holdsFor(
        90_000,
        rule,
        () => a.running('web') === 2 && s.total('web') <= 4 && !isRolledOut(s.get('Deployment', 'web')!),
      );
    }
    s.expect(rule, s.condition('Deployment', 'web', 'Propagated')?.reason, 'ApplyFailed');
    a.failRequest = () => undefined;
    await s.untilRunning(rule, 'web', [2, 2], 'v403');
  },

  async 'a finished Job never runs again'(s, rule) {
    await s.join(10, {}, {});
    await s.place(DIVIDE);
    await s.run('Job', 'migrate');
    await s.until(rule, () => s.condition('Job', 'migrate', 'Complete'));
    const owner = s.members.find((member) => member.find('Job', 'migrate'))!;
    let hasStartedAgain = false;
    for (const { onChange } of s.members)
      onChange.push((object, before) => void (hasStartedAgain ||= object?.kind === 'Job' && !before));
    const hasRunOnce = () => !hasStartedAgain && s.get('Job', 'migrate')!['status'].succeeded === 1;
    for (const kind of ['Pod', 'Job']) owner.api.remove(owner.api.all(kind)[0]!);
    owner.restartAgent();
    await s.holdsFor(20_000, rule, hasRunOnce);
    await s.annotate(owner, FENCE);
    await s.holdsFor(20_000, rule, hasRunOnce);
    await s.annotate(owner, { 'troupe.dev/fenced': null });
    const works = `/apis/multicluster.x-k8s.io/v1alpha1/namespaces/troupe-member-${owner.name}/works`;
    await s.request('DELETE', `${works}/${workNameOf('jobs.batch', 'shop/migrate')}`);
    await s.holdsFor(20_000, rule, hasRunOnce);
    // An agent of an earlier release would take a new Work for a Job to run.
    const work = `troupe-member-${owner.name}/${workNameOf('jobs.batch', 'shop/migrate')}`;
    s.expect(rule, s.hub.get('works.multicluster.x-k8s.io', work), undefined);
    s.expect(rule, s.hub.get('allocations.troupe.dev', 'shop/job-migrate')!['spec'].clusters[0].name, owner.name);
  },

  async 'every field has one owner'(s, rule) {
    const [a, b] = await s.join(20, {}, {});
    await s.place({});
    const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };
    await s.create('HorizontalPodAutoscaler', 'web', { spec: { scaleTargetRef, minReplicas: 2, maxReplicas: 10 } });
    await s.run('Deployment', 'web', 2);
    await s.rolledOut('web');
    const scaled = a.find('Deployment', 'web')!;
    a.api.put({ ...scaled, spec: { ...scaled['spec'], replicas: 5 } });
    await s.setImage('web', 'v2');
    await s.rolledOut('web');
    s.expect(rule, s.running('web', 'v2'), [5, 2]);
    s.audit.mayLoseObjects.add('HorizontalPodAutoscaler');
    await s.patch('Placement', 'default', { spec: DIVIDE });
    await s.until(rule, () => [a, b].every((member) => !member.find('HorizontalPodAutoscaler', 'web')));
    await s.untilRunning(rule, 'web', [1, 1]);
  },

  async 'the summed status is exact'(s, rule) {
    const [, , c] = await s.join(10, {}, {}, {});
    c.workloads.startMs = 10_000;
    await s.place({});
    await s.run('Deployment', 'web', 2);
    for (const image of ['v1', 'v2']) {
      await s.setImage('web', image);
      await s.rolledOut('web');
      s.expect(rule, s.running('web', image), [2, 2, 2]);
      const { replicas, readyReplicas } = s.get('Deployment', 'web')!['status'];
      // Helm and Argo CD need these too.
      s.expect(
        rule,
        [replicas, readyReplicas, s.condition('Deployment', 'web', 'Progressing')?.reason],
        [2, 2, 'NewReplicaSetAvailable'],
      );
    }
    await s.setImage('web', BAD_IMAGE);
    await s.until(
      rule,
      () => s.condition('Deployment', 'web', 'Progressing')?.reason === 'ProgressDeadlineExceeded',
      60_000,
    );
    await s.until(rule, () => s.condition('Placement', 'default', 'Ready')?.reason === 'RolloutFailed');
    await s.setImage('web', 'v2');
    await s.rolledOut('web');
    await s.until(rule, () => s.condition('Placement', 'default', 'Ready')?.status === 'True');
    const revisions = s.hub
      .all('replicasets.apps')
      .map((set) => `${imageOf(set)}=${set.metadata.annotations!['deployment.kubernetes.io/revision']}`);
    s.expect(rule, revisions, ['v1=1', 'v2=4', 'bad=3']);
  },

  async 'replicas are divided monotonically, with fair ties'(s, rule) {
    await s.join(5_000, {}, {}, {});
    await s.place(DIVIDE);
    const names = Array.from({ length: 40 }, (_, index) => `app-${index}`);
    for (const name of names) await s.run('Deployment', name);
    await s.until(rule, () => names.every((name) => s.total(name) === 1));
    s.expect(rule, s.members.filter(({ api }) => api.all('Pod').length === 0).length, 0);
    for (const replicas of [5, 6, 11, 7, 2]) {
      const [before, sign] = [s.running('app-0'), Math.sign(replicas - s.total('app-0'))];
      // A new division would now give this member less than it has.
      const largest = s.members[before.indexOf(Math.max(...before))]!;
      if (replicas === 11) largest.workloads.setCpus(largest.api.all('Pod').length + 1);
      await s.patch('Deployment', 'app-0', { spec: { replicas } });
      await s.rolledOut('app-0');
      s.expect(
        rule,
        s.running('app-0').filter((count, index) => sign * (count - before[index]!) < 0),
        [],
      );
      s.expect(rule, s.total('app-0'), replicas);
    }
  },

  async 'failback is a setting'(s, rule) {
    const [a, b, c] = await s.join(10, {}, {}, {});
    await s.place({ ...DIVIDE, failover: { after: '20s' } });
    await s.run('Deployment', 'web', 6);
    await s.rolledOut('web');
    for (const [failback, expected] of [
      [true, [2, 2, 2]],
      [false, [0, 3, 3]],
    ] as const) {
      await s.patch('Placement', 'default', { spec: { failover: { failback } } });
      b.workloads.startMs = c.workloads.startMs = 25_000;
      await s.cut(a);
      await s.until(rule, () => b.find('Deployment', 'web')!['spec'].replicas === 3);
      if (failback) await s.untilRunning(rule, 'web', [2, 3, 3]);
      a.isCut = false;
      await s.holdsFor(40_000, 'a surplus is removed only when its replacement runs', () => s.total('web') >= 6);
      await s.untilRunning(rule, 'web', expected);
      await s.rolledOut('web');
    }
  },

  async 'a rollout skips offline members, and halts on a failure'(s, rule) {
    const [a, b, , d] = await s.join(10, { ring: '1' }, { ring: '1' }, { ring: '2' }, { ring: '2' });
    await s.place({ rollout: { stagesBy: 'ring', maxUnavailable: 1 } });
    await s.run('Deployment', 'web', 2);
    await s.rolledOut('web');
    await s.cut(a);
    b.workloads.startMs = 10_000;
    await s.setImage('web', 'v2');
    await s.holdsFor(
      30_000,
      rule,
      () => b.running('web', 'v2') === 2 || imageOf(d.find('Deployment', 'web')!) === 'v1',
    );
    await s.rolledOut('web');
    s.expect(rule, s.running('web', 'v2'), [0, 2, 2, 2]);
    await s.setImage('web', BAD_IMAGE);
    await s.until(rule, () => s.condition('Placement', 'default', 'Ready')?.reason === 'RolloutHalted');
    s.hub.crash();
    await s.cut(b);
    a.isCut = false;
    await s.join(10, { ring: '2' });
    await s.patch('Deployment', 'web', { spec: { replicas: 3 } });
    await s.untilRunning(rule, 'web', [3, 1, 3, 3, 3], 'v2');
    await s.holdsFor(30_000, rule, () => s.running('web', 'v2').join() === '3,1,3,3,3');
    b.isCut = false;
    await s.setImage('web', 'v3');
    await s.untilRunning(rule, 'web', [3, 3, 3, 3, 3], 'v3');
  },
};
