import test from 'ava';
import { placementLines } from '../../../../../cli/commands/explain-placement/placement-view.js';
import { customResourceDefinition } from '../../../../../schemas/custom/custom-resource-definition.js';
import { formatTime } from '../../../../../schemas/meta/time.js';
import { SCORING_POLICY_TYPE, scoringLimits } from '../../../../../schemas/scheduling/scoring-policy.js';
import { aNode } from '../../../../harness/stage/hall.js';
import { nodes, PolicyHall } from './policy-hall.js';

const DAY_MS = 86_400_000;

function publish(hall: PolicyHall, name: string, table: object, spec: object = {}, skewMs = 0): void {
  const known = hall.store.of(SCORING_POLICY_TYPE).get(name);
  const metadata = known?.metadata ?? { name, creationTimestamp: formatTime(hall.clock.now()) };
  const policy = { metadata, spec: { weight: 10, validForSeconds: 60, ...spec } };
  if (!known) hall.store.put(SCORING_POLICY_TYPE, policy);
  const renewTime = new Date(hall.clock.now() + skewMs).toISOString();
  hall.store.put(SCORING_POLICY_TYPE, { ...policy, status: { nodes: table, renewTime } });
}

/** Six pools, of which a call for bids normally queries two. Only a policy can make a pod choose the busy node n6. */
async function open(): Promise<PolicyHall> {
  const hall = await PolicyHall.open(nodes(6));
  hall.submit('a', 1, { cpu: '2', memory: '4Gi' }, { spec: { nodeName: 'n6' } });
  await place(hall);
  return hall;
}

/** Returns the node of a new pod, and removes the pod. */
async function place(hall: PolicyHall): Promise<string | undefined> {
  const [pod] = hall.submit('a', 1);
  await hall.run();
  const node = hall.nodeOf(pod);
  hall.remove(pod!);
  return node;
}

test('a policy steers only the pods that it selects, although others with equal requests arrive with them', async (t) => {
  const hall = await open();
  publish(hall, 'power', { n6: 100 }, { podSelector: { matchLabels: { class: 'batch' } } });
  const pods = ['web', 'batch', 'web', 'batch'].flatMap((name) =>
    hall.submit('a', 1, { cpu: '1' }, { labels: { class: name } }),
  );
  await hall.run();
  t.deepEqual(
    pods.map((key) => hall.nodeOf(key) === 'n6'),
    [false, true, false, true],
  );
});

test('points never make a full, tainted or unknown node feasible', async (t) => {
  const hall = await open();
  hall.put('nodes', aNode('tainted', { taints: [{ key: 'a', effect: 'NoSchedule' }] }));
  publish(hall, 'power', { n6: 100, tainted: 100, unknown: 100 });
  hall.submit('a', 30);
  await hall.run();
  t.deepEqual(hall.perNode(), { n1: 4, n2: 4, n3: 4, n4: 4, n5: 4, n6: 3, '': 8 });
});

test("a table expires after its lifetime whatever the publisher's clock says, and a renewal revives it", async (t) => {
  const hall = await open();
  for (const skewMs of [0, DAY_MS, -DAY_MS]) {
    publish(hall, 'power', { n6: 100 }, {}, skewMs);
    await hall.run(59);
    t.is(await place(hall), 'n6');
    await hall.run(1);
    t.not(await place(hall), 'n6');
  }
});

test('a new auctioneer neither extends a table nor trusts one that was renewed in the future', async (t) => {
  const hall = await open();
  publish(hall, 'power', { n6: 100 });
  await hall.run(50);
  await hall.restart();
  t.is(await place(hall), 'n6');
  await hall.run(10);
  t.not(await place(hall), 'n6');
  publish(hall, 'power', { n6: 100 }, {}, DAY_MS);
  await hall.restart();
  t.not(await place(hall), 'n6');
});

test('nonsense that bypassed the schema is bounded, and does not affect another policy', async (t) => {
  const hall = await open();
  publish(hall, 'good', { n6: 100 });
  publish(hall, 'values', { n1: Number.NaN, n2: 'high', n3: -1e9, n4: null, n6: Number.NaN, constructor: 5 });
  publish(hall, 'weight', { n6: 100 }, { weight: Number.NaN });
  publish(hall, 'huge', { n1: 1e308, n6: 100 }, { weight: 1e308 });
  t.is(await place(hall), 'n6');
  const { now } = await hall.explain(hall.submit('a', 1)[0]);
  t.true(now!.best.every(({ total }) => total >= 0 && total < 3_000));
});

test('a table without a usable renewTime counts as zero', async (t) => {
  const hall = await open();
  for (const renewTime of [undefined, 5, {}]) {
    publish(hall, 'power', { n6: 100 });
    const policy = hall.store.of(SCORING_POLICY_TYPE).get('power');
    hall.store.put(SCORING_POLICY_TYPE, { ...policy, status: { nodes: { n6: 100 }, renewTime } });
    t.not(await place(hall), 'n6');
    await hall.restart();
    t.regex((await place(hall)) ?? '', /^n[1-5]$/);
  }
});

test('a flood of policies does not displace an older one, and those beyond the limit are reported', async (t) => {
  const hall = await open();
  publish(hall, 'z-good', { n6: 100 });
  await hall.run(1);
  for (let i = 100; i < 300; i++) publish(hall, `flood-${i}`, i < 140 ? {} : { n1: 100 });
  t.is(await place(hall), 'n6');
  t.is(hall.events.filter(({ reason }) => reason === 'TooManyPolicies').length, 201 - scoringLimits.policiesMax);
  const { scoringPolicies = [] } = await hall.explain(hall.submit('a', 1)[0]);
  t.is(scoringPolicies.length, 2 * scoringLimits.policiesMax);
  t.is(scoringPolicies.at(-1)?.state, 'ignored');
});

test('a flood of updates causes no auction and no write, and the last table counts', async (t) => {
  const hall = await open();
  hall.submit('a', 1, { cpu: '100' });
  await hall.run(20);
  let messages = 0;
  hall.answering = () => messages++;
  const calls = hall.client.calls.length;
  for (let i = 0; i < 1_000; i++) publish(hall, 'noisy', { [`n${(i % 5) + 1}`]: 100 }, {}, i);
  publish(hall, 'noisy', { n6: 100 });
  await hall.run(20);
  t.deepEqual([messages, hall.client.calls.length], [0, calls]);
  t.is(await place(hall), 'n6');
});

test('the explanation lists the points of each policy, and the policies that have expired', async (t) => {
  const hall = await open();
  publish(hall, 'old', { n1: 100 }, { validForSeconds: 1 });
  publish(hall, 'power', { n6: 80 }, { weight: 2 });
  await hall.run(1);
  const [pod] = hall.submit('a', 1);
  await hall.run();
  const text = placementLines(await hall.explain(pod)).join('\n');
  t.regex(text, /^Scoring: +power, old \(expired, counts as 0\)$/m);
  t.regex(text, /ScoringPolicy\/power×2\n +n6 \(current\) .* 160\.0\n/);
});

test('policies stop counting when their CRD is deleted, and count again when it returns', async (t) => {
  const hall = await open();
  publish(hall, 'power', { n6: 100 });
  const definition = hall.store.of(customResourceDefinition.type).get(SCORING_POLICY_TYPE)!;
  hall.store.remove(customResourceDefinition.type, SCORING_POLICY_TYPE);
  t.not(await place(hall), 'n6');
  hall.store.put(customResourceDefinition.type, { ...definition, metadata: { name: SCORING_POLICY_TYPE, uid: 'new' } });
  await hall.run();
  t.is(await place(hall), 'n6');
});
