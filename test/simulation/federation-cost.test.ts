/** Counts what a hub does, with its real controllers and the real agents, in virtual time. */
import test, { type ExecutionContext } from 'ava';
import { Hub } from '../../features/federation/controller/hub.js';
import { HubViews } from '../../features/federation/controller/hub-views.js';
import { Selection } from '../../features/federation/controller/selection.js';
import { MemberLink } from '../../features/federation/links/member-link.js';
import { MemberAgent } from '../../features/federation/member-agent/member-agent.js';
import { FEDERATION_NAMESPACE, MULTICLUSTER_VERSION } from '../../schemas/federation/cluster-profile.js';
import { FederationStory } from './federation/federation-story.js';
import './federation/run-federation-simulation.js';
import { World } from '../../simulator/world/world.js';

const PROFILES = `/apis/${MULTICLUSTER_VERSION}/namespaces/${FEDERATION_NAMESPACE}/clusterprofiles`;
const [FEW, MANY] = [4, 24];
/** Longer than the hub batches anything. */
const SETTLE_MS = 5_000;

/** Each entry is one commit, message, reconcile or lookup of a member. Heartbeats are left out. */
type Cost = Record<'commits' | 'messages' | 'reconciles' | 'lookups', string[]>;

const noCost = (): Cost => ({ commits: [], messages: [], reconciles: [], lookups: [] });
const distinct = (entries: readonly string[]) => [...new Set(entries)].sort();
let cost = noCost();

function record<T extends object>(
  kind: keyof Cost,
  prototype: T,
  method: keyof T & string,
  describe: (self: T, first: string) => string,
): void {
  const original = prototype[method] as (...args: unknown[]) => unknown;
  Reflect.set(prototype, method, function (this: T, ...args: unknown[]) {
    cost[kind].push(describe(this, args[0] as string));
    return original.apply(this, args);
  });
}

for (const method of ['works', 'bid', 'award'] as const)
  record('messages', MemberAgent.prototype, method, (agent) => agent['deps'].name);
record('messages', MemberLink.prototype, 'report', (link) => link['self'].name);
record('reconciles', Hub.prototype, 'reconcile', (_, id) => id);
record('lookups', HubViews.prototype, 'member', (_, name) => name);
record('lookups', Selection.prototype, 'update', (_, name) => name);

type CostOf = (act: () => Promise<unknown>) => Promise<Cost>;

/** The members a, b and c have the label `tier: small`. */
async function withMembers<T>(
  t: ExecutionContext,
  size: number,
  run: (story: FederationStory, costOf: CostOf) => Promise<T>,
): Promise<T> {
  const world = new World(1);
  const story = new FederationStory(world);
  story.hub.onCommit.push((type, object, before) =>
    cost.commits.push(`${type} ${(object ?? before)!.metadata.namespace}`),
  );
  const costOf: CostOf = async (act) => {
    await story.sleep(SETTLE_MS);
    const counted = (cost = noCost());
    await act();
    await story.sleep(SETTLE_MS);
    cost = noCost();
    for (const entries of Object.values(counted)) entries.sort();
    return counted;
  };
  let isOver = false;
  const running = story
    .start()
    .then(() => story.join(10, ...Array.from({ length: size }, (_, i) => (i < 3 ? { tier: 'small' } : {}))))
    .then(() => run(story, costOf));
  void running.catch(() => {}).then(() => (isOver = true));
  await world.run(() => isOver);
  t.is(world.failure, undefined);
  return running;
}

test.serial('idle members cost no commit, also when they report all their Works again', (t) =>
  withMembers(t, 3, async (story, costOf) => {
    await story.place({ replicas: 'Divide' });
    await story.create('ConfigMap', 'settings', { data: { color: 'red' } });
    await story.run('Deployment', 'web', 3);
    await story.rolledOut('web');
    const { commits, messages } = await costOf(() => story.sleep(11 * 60_000));
    t.deepEqual(commits, []);
    t.deepEqual(distinct(messages), ['a', 'b', 'c']);
  }),
);

test.serial('a change for three members costs the same with 4 members as with 24', async (t) => {
  const costWith = (size: number) =>
    withMembers(t, size, async (story, costOf) => {
      await story.place({ clusters: { matchLabels: { tier: 'small' } } });
      await story.create('ConfigMap', 'settings', { data: { color: 'red' } });
      return costOf(() => story.patch('ConfigMap', 'settings', { data: { color: 'blue' } }));
    });
  const [few, many] = [await costWith(FEW), await costWith(MANY)];
  t.is(few.commits.length, 7, 'the ConfigMap, and the spec and status of three Works');
  t.deepEqual(few.messages, ['a', 'a', 'b', 'b', 'c', 'c']);
  t.deepEqual([many.commits, many.messages], [few.commits, few.messages]);
  // Reports that arrive together share a reconcile, so their number varies. There is at most one for each commit.
  for (const { reconciles, lookups } of [few, many]) {
    t.true(reconciles.filter((id) => id.startsWith('configmaps|')).length <= few.commits.length);
    t.deepEqual(distinct(reconciles), ['configmaps|shop/settings', 'placements.troupe.dev|shop/default']);
    t.deepEqual(distinct(lookups), ['a', 'b', 'c']);
  }
});

test.serial('of 24 selected members, a divided workload and the members without a share ignore each other', (t) =>
  withMembers(t, MANY, async (story, costOf) => {
    await story.place({ replicas: 'Divide' });
    await story.run('Deployment', 'web', 3);
    await story.rolledOut('web');
    const [holders, others] = [1, 0].map((count) => story.members.filter((one) => one.running('web') === count));
    const names = holders!.map(({ name }) => name);
    const rollout = await costOf(async () => {
      await story.setImage('web', 'v2');
      await story.rolledOut('web');
    });
    t.is(story.total('web', 'v2'), 3);
    t.deepEqual([distinct(rollout.messages), distinct(rollout.lookups)], [names, names]);
    const works = rollout.commits.filter((commit) => commit.startsWith('works.'));
    t.deepEqual(
      distinct(works).map((commit) => commit.at(-1)),
      names,
    );

    const labels = { owner: 'platform' };
    const relabel = await costOf(() =>
      story.request('PATCH', `${PROFILES}/${others![0]!.name}`, { metadata: { labels } }),
    );
    const silence = await costOf(() => story.cut(others![1]!));
    t.is(relabel.commits.length, 1);
    for (const { reconciles, messages } of [relabel, silence]) {
      t.deepEqual(messages, []);
      t.deepEqual(distinct(reconciles), ['namespaces|shop', 'placements.troupe.dev|shop/default']);
    }
  }),
);
