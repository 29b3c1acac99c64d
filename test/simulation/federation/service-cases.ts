/** Cases for multi-cluster Services. Several come from other products' bug reports. */
import { FEDERATION_NAMESPACE, MULTICLUSTER_VERSION } from '../../../schemas/federation/cluster-profile.js';
import { APPS, joinWithServices } from './service-member.js';
import type { Case } from './trap-cases.js';

const HEADLESS = { clusterIP: 'None' };
const FAULT_ROUNDS = 12;

export const serviceCases: Readonly<Record<string, Case>> = {
  async 'an import follows its exports and its namespace'(s, rule) {
    const [a, b, c] = await joinWithServices(s, 1, 1, 1);
    c.removeNamespace();
    a.export('web');
    await s.until(rule, () => b.inUse('web') === 'a' && a.reason('ServiceExport', 'web', 'Ready') === 'Exported');
    s.expect(
      rule,
      c.member.api.all('Secret').filter(({ metadata }) => /^(peer|gateway)-/.test(metadata.name)),
      [],
    );
    // lighthouse#685: the namespace is created later, or again.
    for (let round = 0; round < 2; round++) {
      c.removeNamespace();
      await s.sleep(round * 1_000);
      c.addNamespace();
      await s.until(rule, () => c.inUse('web') === 'a', 10_000);
    }
    // lighthouse#693: the Service is created again.
    a.removeService('web');
    await s.until(rule, () => !b.sources('web') && a.reason('ServiceExport', 'web', 'Valid') === 'NoService');
    a.putService('web');
    // karmada#4774: another export leaves this one alone.
    a.export('db');
    await s.sleep(1_000);
    b.export('web', { sessionAffinity: 'ClientIP' });
    await s.until(rule, () => c.inUse('web') === 'ab' && c.inUse('db') === 'a');
    await s.until(rule, () =>
      [a, b].every((one) => one.reason('ServiceExport', 'web', 'Conflict') === 'SessionAffinityConflict'),
    );
    s.expect(rule, c.find('ServiceImport', 'web')!['spec'].sessionAffinity, 'None');
    await s.sleep(5_000);
    const { commits } = s.hub;
    a.setReady('web', false);
    await s.until(rule, () => c.inUse('web') === 'b');
    await s.holdsFor(
      60_000,
      'idle members and changing endpoints cost the hub no commit',
      () => s.hub.commits === commits,
    );
    const derived = c.find('Service', 'web-clusterset')!;
    c.member.api.put({ ...derived, metadata: { ...derived.metadata, name: 'clone' } });
    // cilium#37231: the last export is deleted.
    for (const one of [a, b]) one.unexport('web');
    await s.until(rule, () =>
      [a, b, c].every(
        (one) => !one.find('ServiceImport', 'web') && !one.find('Service', 'web-clusterset') && !one.inUse('web'),
      ),
    );
    await s.holdsFor(5_000, 'the agent prunes only what it has created', () => c.find('Service', 'clone'));
  },

  async 'imports outlast a hub outage and a restore'(s, rule) {
    const [a, b, c] = await joinWithServices(s, 1, 1, 1);
    const empty = s.hub.backup();
    a.export('web');
    a.export('old');
    await s.until(rule, () => b.inUse('web') === 'a' && b.inUse('old') === 'a');
    const early = s.hub.backup();
    a.unexport('old');
    a.export('new');
    c.export('web');
    const isCurrent = () => b.inUse('web') === 'ac' && b.inUse('new') === 'a' && !b.sources('old');
    await s.until(rule, isCurrent);
    a.member.failRequest = (verb) => (verb === 'watch' ? new Error('connection reset') : undefined);
    a.member.restartAgent();
    await s.sleep(3_000);
    a.member.failRequest = () => undefined;
    await s.sleep(10_000);
    s.hub.crash(60_000);
    b.member.restartAgent();
    await s.holdsFor(10_000, rule, isCurrent);
    // karmada#3546: a dead cluster gets no traffic.
    a.isBlocked = true;
    await s.until(
      rule,
      () => b.inUse('web') === 'c' && b.reason('ServiceImport', 'web', 'Reachable') === 'GatewayUnreachable',
      10_000,
    );
    a.isBlocked = false;
    await s.until(rule, isCurrent, 10_000);
    // karmada#6258: a cluster that only the hub has lost keeps its traffic.
    a.member.isCut = true;
    for (const backup of [early, empty]) {
      await s.until(rule, () => s.hub.serving);
      s.hub.crash(1_000, backup);
      await s.holdsFor(45_000, rule, isCurrent);
    }
    a.member.isCut = false;
    a.unexport('new');
    await s.until(rule, () => !b.sources('new') && b.inUse('web') === 'ac');
  },

  async 'a member reaches only what is exported to it'(s, rule) {
    const [a, b, c] = await joinWithServices(s, 1, 1, 1);
    a.putService('private');
    for (const one of [a, c]) one.export('web');
    await s.until(rule, () => b.inUse('web') === 'ac' && c.mayReach(a, 'web'));
    s.expect(rule, b.mayReach(a, 'private'), false);
    c.withdrawn.add('*');
    const metadata = {
      name: APPS,
      labels: { 'troupe.dev/federated': 'true' },
      annotations: { 'troupe.dev/permitted-clusters': 'name!=c' },
    };
    c.export('private');
    a.export('other');
    await s.until(rule, () => c.inUse('other') === 'a');
    c.member.isCut = true;
    await s.request('POST', '/api/v1/namespaces', { metadata });
    await s.until(rule, () => b.sources('web') === 'a' && !c.mayReach(a, 'web'), 10_000);
    c.member.isCut = false;
    await s.until(rule, () => c.reason('ServiceExport', 'web', 'Ready') === 'Failed' && c.sources('web') === 'c');
    await s.until(rule, () => c.reason('ServiceImport', 'web', 'Reachable') === 'NotPermitted');
    b.withdrawn.add('*');
    s.expect(rule, b.mayReach(a, 'web'), true);
    await s.request('DELETE', `/apis/${MULTICLUSTER_VERSION}/namespaces/${FEDERATION_NAMESPACE}/clusterprofiles/b`);
    await s.until(rule, () => !b.mayReach(a, 'web'), 10_000);
  },

  async 'a headless import has only addresses that mean its pods'(s, rule) {
    const [a, b, c] = await joinWithServices(s, 1, 2, 1);
    a.export('db', HEADLESS);
    await s.until(
      rule,
      () => b.inUse('db') === 'a' && c.reason('ServiceImport', 'db', 'Reachable') === 'PodRangesOverlap',
      30_000,
    );
    s.expect(rule, c.inUse('db'), '');
    const { commits } = s.hub;
    for (let change = 1; change <= 100; change++, await s.sleep(150)) a.setReady('db', change % 2 === 0);
    s.expect("a member's commits at the hub are bounded", s.hub.commits - commits <= 55, true);
    await s.sleep(2_000); // That bound may still be holding back the last change.
    await s.cut(a.member);
    await s.holdsFor(10_000, rule, () => b.inUse('db') === 'a');
    a.isBlocked = true;
    await s.until(rule, () => b.inUse('db') === '');
    a.member.isCut = false;
    await s.until(rule, () => b.inUse('db') === 'a');
    // submariner#872: the Service is replaced by one of the other type.
    a.isBlocked = false;
    a.putService('db');
    await s.until(rule, () => c.inUse('db') === 'a' && c.find('ServiceImport', 'db')!['spec'].ips?.length === 1);
  },

  async 'imports converge after random faults'(s, rule) {
    const members = await joinWithServices(s, 1, 1, 1);
    const pick = <T>(items: readonly T[]) => items[Math.floor(s.random.next() * items.length)]!;
    const names = ['one', 'two'];
    let backup = s.hub.backup();
    for (let round = 0; round < FAULT_ROUNDS; round++) {
      const [one, name, { member }] = [pick(members), pick(names), pick(members)];
      if (!one.find('ServiceExport', name)) one.export(name);
      else if (name === 'two') one.unexport(name);
      pick([
        () => (member.isCut = !member.isCut),
        () => member.restartAgent(),
        () => s.hub.crash(),
        () => s.hub.crash(1_000, backup),
        () => s.hub.serving && (backup = s.hub.backup()),
      ])();
      await s.sleep(s.random.next() * 8_000);
    }
    for (const { member } of members) member.isCut = false;
    const exporters = (name: string) =>
      members.flatMap((one) => (one.find('ServiceExport', name) ? [one.name] : [])).join('');
    await s.until(rule, () => members.every((one) => names.every((name) => one.inUse(name) === exporters(name))));
  },
};
