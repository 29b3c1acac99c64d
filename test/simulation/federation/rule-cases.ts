/** Cases for the rules of auctions, fences and failover that random faults would rarely reach. */
import { WORK_TYPE } from '../../../schemas/federation/work.js';
import { type Case, DIVIDE, FENCE, only } from './trap-cases.js';

export const ruleCases: Readonly<Record<string, Case>> = {
  async 'a reservation lasts until its pods exist'(s, rule) {
    const [a] = await s.join(6, {});
    await s.place(DIVIDE);
    a.applyMs = 2_000;
    await Promise.all(['one', 'two'].map((name) => s.run('Deployment', name, 2)));
    await s.until(rule, () => s.total('one') + s.total('two') === 4);
    // The agent loses its reservations, and cannot store the Deployment that has won the rest.
    a.failRequest = (verb, kind) =>
      verb === 'apply' && kind === 'Deployment' ? new Error('connection reset') : undefined;
    await Promise.all(['three', 'four'].map((name) => s.run('Deployment', name, 2)));
    await s.sleep(5_000);
    a.restartAgent();
    await s.sleep(40_000);
    s.hub.crash();
    await s.sleep(40_000);
    a.failRequest = () => undefined;
    await s.until(rule, () => s.total('three') + s.total('four') === 2);
    await s.holdsFor(40_000, rule, () => a.api.all('Pod').length === 6);
    await s.remove('Deployment', 'one');
    await s.until(rule, () => s.total('three') + s.total('four') === 4);
    // An award that the member cannot carry out holds its own capacity, and no more.
    a.workloads.setCpus(9);
    a.failRequest = (verb, kind) => (verb === 'apply' && kind === 'Job' ? new Error('connection reset') : undefined);
    await s.run('Job', 'stuck');
    await s.until(rule, () => s.condition('Placement', 'default', 'Ready')?.message?.includes('connection reset'));
    a.restartAgent();
    await s.run('Deployment', 'five', 3);
    await s.until('a lost reservation is restored', () => s.total('five') === 2);
    await s.holdsFor(40_000, rule, () => s.total('five') === 2);
  },

  async 'a StatefulSet moves only after a fence'(s, rule) {
    await s.join(10, {}, {}, {});
    await s.place({ ...DIVIDE, failover: { after: '10s' } });
    await s.run('StatefulSet', 'db', 2);
    await s.until(rule, () => s.get('StatefulSet', 'db')!['status'].readyReplicas === 2);
    const ownerOf = () => s.members.find((member) => !member.isCut && member.running('db') === 2);
    const first = ownerOf()!;
    await s.cut(first);
    await s.holdsFor(60_000, rule, () => !ownerOf());
    await s.annotate(first, FENCE);
    await s.until(rule, ownerOf);
    first.isCut = false;
    await s.until(rule, () => !first.find('StatefulSet', 'db'));
    await s.annotate(first, { 'troupe.dev/fenced': null });
    // Its successor of the same name waits for it too.
    const second = ownerOf()!;
    await s.cut(second);
    await s.remove('StatefulSet', 'db');
    await s.run('StatefulSet', 'db', 2);
    await s.holdsFor(40_000, rule, () => !ownerOf());
    s.expect(rule, s.condition('StatefulSet', 'db', 'Propagated')?.reason, 'WaitingForFence');
    second.isCut = false;
    await s.until(rule, () => s.get('StatefulSet', 'db')!['status'].readyReplicas === 2 && s.total('db') === 2);
  },

  async 'failover is bounded'(s, rule) {
    const [a, b, c, , e] = await s.join(20, {}, {}, {}, {}, {});
    await s.place({ ...DIVIDE, failover: { after: '60s' } });
    await s.run('Deployment', 'web', 5);
    await s.rolledOut('web');
    await s.cut(a, b, c);
    await s.holdsFor(90_000, 'failover pauses while most members are silent', () => s.total('web') === 5);
    c.isCut = false;
    await s.holdsFor(45_000, "failover's timers restart after a pause", () => s.total('web') === 5);
    s.hub.crash();
    await s.holdsFor(55_000, "failover's timers restart with the hub", () => s.total('web') === 5);
    await s.until(rule, () => s.total('web') === 6);
    await s.holdsFor(60_000, rule, () => s.total('web') === 6 && e.running('web') >= 1);
    s.expect(rule, s.condition('Deployment', 'web', 'Propagated')?.reason, 'FailoverPaused');
  },

  async 'replicas spread over regions, and leave a member that cannot schedule them'(s, rule) {
    const [a] = await s.join(10, { region: 'eu' }, { region: 'eu' }, {});
    const [d] = await s.join(0, { region: 'us' });
    await s.place({ ...DIVIDE, spread: { by: 'region', minGroups: 2 } });
    await s.run('Deployment', 'web', 5);
    await s.untilRunning(rule, 'web', [2, 2, 0, 0]);
    await s.holdsFor(10_000, rule, () => s.total('web') === 4);
    d.workloads.setCpus(10);
    await s.patch('Deployment', 'web', { spec: { replicas: 8 } });
    await s.untilRunning(rule, 'web', [2, 2, 0, 4]);
    a.workloads.isUnschedulable = true;
    a.api.remove(a.api.all('Pod')[0]!);
    await s.untilRunning(rule, 'web', [1, 3, 0, 4]);
    await s.rolledOut('web');
  },

  async 'a change writes only to the members that it concerns'(s, rule) {
    const [a, b, c] = await s.join(10, { region: 'eu' }, { region: 'us' }, { region: 'cn' });
    const override = (currency: string) => [
      { clusters: only('a'), target: { kind: 'ConfigMap' }, patch: { data: { currency } } },
    ];
    const permit = { 'troupe.dev/permitted-clusters': 'region!=cn' };
    await s.request('PATCH', '/api/v1/namespaces/shop', { metadata: { annotations: permit } });
    await s.run('Deployment', 'web', 2);
    await s.create('ConfigMap', 'settings', { data: { currency: 'USD' } });
    await s.until(rule, () => s.condition('Deployment', 'web', 'Propagated')?.reason === 'NoPlacement');
    s.expect(
      'the hub runs nothing of a federated namespace',
      s.hub.all('events').filter(({ reason }) => reason === 'FailedCreate'),
      [],
    );
    await s.place({ overrides: override('EUR') });
    await s.place(DIVIDE, 'younger');
    await s.until(rule, () => s.condition('Placement', 'younger', 'Conflict')?.status === 'True');
    await s.untilRunning(rule, 'web', [2, 2, 0]);
    await s.sleep(5_000);
    s.expect(rule, s.condition('Placement', 'default', 'UnusedSettings')?.status, 'False');
    const written = new Set<string | undefined>();
    s.hub.onCommit.push((type, object) => void (type === WORK_TYPE && written.add(object?.metadata.namespace)));
    const { commits } = s.hub;
    await s.holdsFor(120_000, 'an idle federation costs no commit', () => s.hub.commits === commits);
    await s.patch('Placement', 'default', { spec: { overrides: override('CHF') } });
    await s.sleep(5_000);
    s.expect(
      rule,
      [a, b, c].map((one) => one.find('ConfigMap', 'settings')?.['data'].currency),
      ['CHF', 'USD', undefined],
    );
    s.expect(rule, [...written], ['troupe-member-a']);
    const misspelled = [{ ...override('CHF')[0], target: { kind: 'ConfigMap', name: 'setings' } }];
    await s.patch('Placement', 'default', { spec: { overrides: misspelled, rollout: { stagesBy: 'rnig' } } });
    const unused = () => s.condition('Placement', 'default', 'UnusedSettings')?.message ?? '';
    await s.until('a setting that matches nothing is reported', () => /stagesBy.*overrides\[0\].target/.test(unused()));
    await s.request('DELETE', '/api/v1/namespaces/shop');
    await s.until(
      rule,
      () => s.hub.all(WORK_TYPE).length === 0 && s.total('web') === 0 && !a.find('ConfigMap', 'settings'),
    );
  },

  async 'a member receives nothing that only the hub has assigned'(s, rule) {
    const [a, b] = await s.join(10, {}, {});
    await s.request('POST', '/apis/rbac.authorization.k8s.io/v1/clusterroles', { metadata: { name: 'shop:reader' } });
    await s.place({ clusters: only('a'), clusterResources: [{ kind: 'ClusterRole', name: 'shop:reader' }] });
    const ports = [
      { name: 'any', port: 80 },
      { name: 'fixed', port: 81, nodePort: 30_081 },
    ];
    await s.create('Service', 'web', { spec: { type: 'NodePort', ports } });
    await s.create('Service', 'peers', { spec: { clusterIP: 'None' } });
    await s.create('PersistentVolumeClaim', 'data', {
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
    });
    await s.run('Job', 'migrate');
    await s.until(rule, () => s.condition('Job', 'migrate', 'Complete'));
    const [web, job, claim] = [
      a.find('Service', 'web')!,
      a.find('Job', 'migrate')!,
      a.find('PersistentVolumeClaim', 'data')!,
    ];
    s.expect(
      rule,
      [web['spec'].clusterIP, web['spec'].ipFamilies, a.find('Service', 'peers')!['spec'].clusterIP],
      [undefined, undefined, 'None'],
    );
    s.expect(
      rule,
      web['spec'].ports.map((port: { nodePort?: number }) => port.nodePort),
      [undefined, 30_081],
    );
    s.expect(rule, JSON.stringify(job).includes('controller-uid'), false);
    s.expect(rule, [claim.metadata.finalizers, claim['spec'].storageClassName], [undefined, undefined]);
    s.expect(rule, a.api.find('Namespace', undefined, 'shop')!.metadata.labels!['troupe.dev/federated'], undefined);
    s.expect(
      rule,
      [...a.api.all('ConfigMap'), ...a.api.all('ServiceAccount')].filter(
        ({ metadata }) => metadata.namespace === 'shop',
      ),
      [],
    );
    a.api.put({ ...claim, status: { phase: 'Bound' } });
    await s.until(rule, () => s.get('PersistentVolumeClaim', 'data')!['status'].phase === 'Bound');
    s.audit.mayLoseObjects.add('a');
    await s.remove('Job', 'migrate');
    await s.patch('Placement', 'default', { spec: { clusters: only('b') } });
    await s.until(rule, () => !a.find('Service', 'web') && b.api.all('ClusterRole').length === 1);
    await s.holdsFor(
      5_000,
      'a deselected member keeps its data',
      () => a.find('PersistentVolumeClaim', 'data') && a.api.all('ClusterRole').length === 1,
    );
  },
};
