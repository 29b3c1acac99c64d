/** Users change workloads while the hub crashes and is restored, links are cut, and members fail. Then all must settle. */
import { isReachable } from '../../../schemas/federation/cluster-profile.js';
import { isRolledOut } from './federation-audit.js';
import type { FederationStory } from './federation-story.js';
import type { HubBackup } from './sim-hub.js';
import { type Case, DIVIDE, FENCE } from './trap-cases.js';

const ROUNDS = 40;
const DEPLOYMENTS = ['web', 'api'];
/** Together they often exceed the members' capacity. */
const REPLICAS_MAX = 9;

function actionsOf(s: FederationStory): Readonly<Record<string, () => unknown>> {
  const { random, hub, members } = s;
  const [deployment, member] = [() => random.pick(DEPLOYMENTS), () => random.pick(members)];
  let versions = 1;
  const scale = (name: string, replicas: number) => s.patch('Deployment', name, { spec: { replicas } });
  const recreate = async (kind: 'StatefulSet' | 'Job', name: string) => {
    await s.remove(kind, name);
    await s.run(kind, name, 2);
  };
  return {
    scale: () => scale(deployment(), random.between(0, REPLICAS_MAX)),
    'concurrent auctions': async () => {
      await Promise.all(DEPLOYMENTS.map((name) => scale(name, 0)));
      await s.sleep(random.between(1, 5_000));
      await Promise.all(DEPLOYMENTS.map((name) => scale(name, REPLICAS_MAX)));
    },
    update: () => s.setImage(deployment(), `v${++versions}`),
    'StatefulSet recreated': () => recreate('StatefulSet', 'db'),
    'Job recreated': () => recreate('Job', 'batch'),
    'link cut': () => (member().isCut = true),
    'link restored': () => (member().isCut = false),
    'agent crash': () => member().restartAgent(),
    'hub crash': () => hub.crash(random.pick([100, 5_000, 60_000])),
    'hub armed': () => hub.arm(random.pick(['before commit', 'in commit', 'before answer']), random.between(1, 12)),
    'member errors': () => {
      const chance = random.pick([0, 0, 0.3]);
      member().failRequest = () => (random.chance(chance) ? new Error('connection reset') : undefined);
    },
  };
}

export const randomFaults: Case = async (s) => {
  const { random, hub } = s;
  const [a] = await s.join(random.between(3, 5), { ring: '1' }, { ring: '2' }, { ring: '2' }, {});
  const failover = { after: '10s', failback: random.chance(0.5), maxClusters: random.between(1, 2) };
  await s.place({ ...DIVIDE, failover, ...(random.chance(0.5) && { rollout: { stagesBy: 'ring' } }) });
  await s.create('ConfigMap', 'settings', {});
  await Promise.all([
    ...DEPLOYMENTS.map((name) => s.run('Deployment', name, 4)),
    s.run('StatefulSet', 'db', 2),
    s.run('Job', 'batch'),
  ]);
  const actions = Object.entries(actionsOf(s));
  const [backupAt, fenceAt] = [random.between(0, ROUNDS - 1), random.between(0, 2 * ROUNDS)];
  const restoreAt = random.chance(0.6) ? random.between(backupAt, ROUNDS - 1) : undefined;
  const resumeAt = restoreAt && random.between(restoreAt, 2 * ROUNDS);
  let backup: HubBackup | undefined;
  hub.faults.isStorm = true;
  for (let round = 0; round < ROUNDS; round++) {
    if (round === backupAt) backup = hub.backup();
    if (round === fenceAt) {
      s.count('fence');
      await s.annotate(a, FENCE);
    }
    if (round === resumeAt) await s.resume();
    const [name, act] = random.pick(actions);
    if (name === 'hub crash') await s.until('the hub restarts', () => hub.serving);
    s.count(name);
    await act();
    await s.sleep(random.between(1, random.pick([50, 2_000, 40_000])));
    if (round === restoreAt) await s.restore(backup!);
  }
  await settle(s);
};

async function settle(s: FederationStory): Promise<void> {
  const { hub, members } = s;
  hub.faults.isStorm = false;
  hub.disarm();
  for (const member of members) Object.assign(member, { isCut: false, failRequest: () => undefined });
  await s.sleep(90_000);
  await s.until('members return', () => members.every((member) => isReachable(s.profile(member))));
  await s.resume();
  for (const member of members) {
    member.workloads.setCpus(100);
    await s.annotate(member, { 'troupe.dev/fenced': null });
  }
  // What a restored hub has never known stays in the members, so their totals may be higher.
  const runs = (name: string, replicas: number) =>
    s.total(name) === replicas || (s.audit.isOverruled && s.total(name) > replicas);
  for (const name of DEPLOYMENTS)
    await s.until(
      'Deployments settle',
      () => isRolledOut(s.get('Deployment', name)!) && runs(name, s.get('Deployment', name)!['spec'].replicas),
    );
  await s.until('the StatefulSet settles', () => !s.get('StatefulSet', 'db') || runs('db', 2));
  await s.until('the Job completes', () => !s.get('Job', 'batch') || s.condition('Job', 'batch', 'Complete'));
  await s.until('the Placement becomes ready', () => s.condition('Placement', 'default', 'Ready')?.status === 'True');
}
