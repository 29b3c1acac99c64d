/**
 * Tests how network policies reach agents, with real node-links and agents and a bus that can count and drop messages.
 */
import test from 'ava';
import { PolicyFeeds } from '../../../../actors/node-links/policies/policy-feeds.js';
import { nodeDownSubject } from '../../../../bus/subjects.js';
import type { FeedDifference, FeedSnapshot } from '../../../../schemas/messages/node-link-feeds.js';
import { type PolicyItem, policyFeed } from '../../../../networking/policies/policy-feed.js';
import type { SubscribedFeed } from '../../../../node-agent/feeds/subscribed-feed.js';
import { PolicySource } from '../../../../node-agent/network/policies/policy-source.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';
import { startLinkStage } from './link-stage.js';

const POLICIES = 'networkpolicies.networking.k8s.io';

const statusOnNode = (feed: SubscribedFeed<PolicyItem>, uid: string): string =>
  new PolicySource(feed, 'missing', () => false).statusOf(uid);

/** Starts two nodes. The agent of `node-a` subscribes to policies, and the agent of `node-b` does not. */
async function startPolicyStage() {
  const stage = await startLinkStage({ nodes: ['node-a', 'node-b'] });
  const { bus, clock, controlPlane, fleet } = stage;
  const seen: string[] = [];
  let dropsMessages = false;
  const publish = bus.publish.bind(bus);
  bus.publish = (to, message) => {
    const { feed } = message as { feed?: FeedSnapshot | FeedDifference };
    if (feed?.kind === 'difference')
      seen.push([...feed.changed.map(([key]) => key), ...feed.gone.map((key) => `-${key}`)].join());
    if (feed?.kind === 'snapshot') seen.push(`snapshot of ${feed.items.length}`);
    if (feed && to !== nodeDownSubject('node-a')) seen.push(`to ${to}`);
    if (!feed || !dropsMessages) publish(to, message);
  };
  const heard = fleet.machines.get('node-a')!.agent.feeds.subscribe(policyFeed);
  const client = controlPlane.clientFor('test');
  await clock.advance(12_000);
  const apply = (name: string, spec: object) =>
    client.create(POLICIES, {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata: { name, namespace: 'default' },
      spec,
    });
  return {
    ...stage,
    client,
    heard,
    apply,
    seen: () => seen.splice(0),
    setDeaf: (value: boolean) => void (dropsMessages = value),
    items: (): Record<string, PolicyItem> => Object.fromEntries(heard.items),
  };
}

test('without policies, pod changes send nothing to agents', async (t) => {
  const stage = await startPolicyStage();
  t.deepEqual(stage.seen(), ['snapshot of 0']);
  await stage.createPod('web', 'node-a');
  await stage.until(() => stage.pod('web')?.status?.phase === 'Running');
  await stage.clock.advance(30_000);
  t.deepEqual(stage.seen(), []);
});

test('a node is notified of the first policy before its rules are computed', async (t) => {
  const stage = await startPolicyStage();
  stage.seen();
  await stage.createPod('web', 'node-a');
  await stage.apply('one', { podSelector: {} });
  await stage.until(() => stage.heard.items.size === 3);
  t.deepEqual(stage.seen(), ['on', `pod ${stage.pod('web')!.metadata.uid},in/default/one`]);
});

test('a new pod waits for its rules although all messages about the first policy are lost', async (t) => {
  const stage = await startPolicyStage();
  stage.setDeaf(true);
  await stage.apply('one', { podSelector: {} });
  await stage.clock.advance(100);
  t.deepEqual(stage.items(), {});
  const { uid } = (await stage.createPod('web', 'node-a')).metadata;
  await stage.until(() => stage.pod('web')?.status?.startTime !== undefined, 1_000);
  t.is(statusOnNode(stage.heard, uid), 'unknown');
  stage.setDeaf(false);
  await stage.until(() => statusOnNode(stage.heard, uid) === 'listed', 15_000);
});

test('pods that a node gets with a new session wait too if it has missed the first policy', async (t) => {
  const stage = await startPolicyStage();
  const publish = stage.bus.publish.bind(stage.bus);
  stage.bus.publish = (to, message) => (to === nodeDownSubject('node-a') ? undefined : publish(to, message));
  await stage.apply('one', { podSelector: {} });
  const { uid } = (await stage.createPod('web', 'node-a')).metadata;
  await stage.until(() => stage.pod('web')?.status?.startTime !== undefined, 60_000);
  t.is(statusOnNode(stage.heard, uid), 'unknown');
});

test('a node that moves to a host is notified of the first policy too, but keeps rules that it has', async (t) => {
  const sent: unknown[] = [];
  const feeds = new PolicyFeeds({
    views: { of: async () => ({ size: 1, onChange: () => {} }) },
    siteFeeds: { onPeersChange: () => {} },
    bus: { publish: (to: string, { feed }: { feed: FeedSnapshot }) => sent.push([to, feed.items.map(([key]) => key)]) },
    clock: new ManualClock(),
    random: { uuid: () => 'new' },
  } as never);
  await feeds.handleHeartbeat('without-rules', 'none');
  await feeds.handleHeartbeat('with-rules', 'old.1');
  t.deepEqual(sent, [[nodeDownSubject('without-rules'), ['on']]]);
});

test('no items remain after two policies are deleted in quick succession', async (t) => {
  const stage = await startPolicyStage();
  await stage.createPod('web', 'node-a');
  await stage.until(() => stage.pod('web')?.status?.phase === 'Running');
  for (let i = 0; i < 5; i++) {
    await stage.apply('one', { podSelector: {} });
    await stage.apply('two', { podSelector: {}, ingress: [{ from: [{ podSelector: {} }] }] });
    await stage.clock.advance(100);
    t.is(stage.heard.items.size, 5);
    await stage.client.delete(POLICIES, 'default/one');
    await stage.clock.advance(i * 10);
    await stage.client.delete(POLICIES, 'default/two');
    await stage.clock.advance(100);
    t.deepEqual(stage.items(), {}, `${i}`);
  }
});

test('a new pod that a policy allows adds one item, only on the node that needs it', async (t) => {
  const stage = await startPolicyStage();
  await stage.createPod('web', 'node-a');
  await stage.apply('one', { podSelector: {}, ingress: [{ from: [{ podSelector: {} }] }] });
  await stage.until(() => stage.pod('web')?.status?.phase === 'Running');
  await stage.clock.advance(100);
  stage.seen();
  await stage.createPod('client', 'node-b');
  await stage.until(() => stage.pod('client')?.status?.phase === 'Running');
  await stage.clock.advance(100);
  const [address] = stage.pod('client')!.status!.podIPs!.map(({ ip }) => ip);
  const seen = stage.seen();
  t.deepEqual([seen.length, seen[0]?.endsWith(` ${address}`)], [1, true], seen.join('; '));
});

test('an agent that missed an update is resynced after its heartbeat', async (t) => {
  const stage = await startPolicyStage();
  await stage.createPod('web', 'node-a');
  stage.setDeaf(true);
  await stage.apply('one', { podSelector: {} });
  await stage.clock.advance(100);
  stage.setDeaf(false);
  t.is(stage.heard.items.size, 0);
  await stage.clock.advance(12_000);
  t.deepEqual(stage.items()['in/default/one'], []);
});
