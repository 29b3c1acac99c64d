import test from 'ava';
import { ping } from '../../../../runtime/reconcile/node-ping.js';
import { BusDirectory } from '../../../../runtime/actor/bus-directory.js';
import type { NodeLinkProtocol } from '../../../../schemas/messages/node-link.js';
import { serviceFeed } from '../../../../schemas/messages/service-feeds.js';
import { SITE_LABEL } from '../../../../schemas/sites/site.js';
import { startSessionStage } from './session-stage.js';

const inSite = () => startSessionStage({ isInSite: true });

test('an idle node in a site sends one digest a minute and nothing else, and its Lease is renewed', async (t) => {
  const { stage, requests, pass } = await inSite();
  const lease = () => stage.controlPlane.caches.loaded('leases.coordination.k8s.io')!.get('kube-node-lease/node-a')!;
  const { revision } = lease();
  await pass(600);
  t.deepEqual(
    requests.map(({ method, message, reply }) => [method, Object.keys(message), reply]),
    Array.from({ length: 10 }, () => ['keepalive', ['digest'], {}]),
  );
  t.true(lease().revision > revision);
});

test("digests alone renew the times of a node's conditions every hour, but silence does not", async (t) => {
  const { stage, link, answered, pass } = await inSite();
  const ready = () => stage.node('node-a')!.status!.conditions!.find(({ type }) => type === 'Ready')!;
  const before = ready();
  await pass(3_660);
  const renewed = ready();
  t.true(Date.parse(renewed.lastHeartbeatTime!) - Date.parse(before.lastHeartbeatTime!) >= 3_600_000);
  t.deepEqual([renewed.lastTransitionTime, answered('heartbeat')], [before.lastTransitionTime, []]);
  link.isCut = true;
  await pass(3_660);
  t.is(ready().lastHeartbeatTime, renewed.lastHeartbeatTime);
});

test('a digest has the traffic counts only once they have grown, and the node link keeps the last ones', async (t) => {
  const { stage, answered, pass } = await inSite();
  const traffic = { sentBytes: 5_000, receivedBytes: 0 };
  Object.assign(stage.bus, { traffic: () => traffic });
  const reported = async () => {
    await pass(60);
    const described = await new BusDirectory(stage.bus, stage.clock)
      .ref<NodeLinkProtocol>('node-link', 'node-a')
      .describe({});
    return described.traffic?.sentBytes;
  };
  t.is(await reported(), 5_000);
  traffic.sentBytes += 1_999;
  t.is(await reported(), 5_000);
  traffic.receivedBytes++;
  t.is(await reported(), 6_999);
  t.deepEqual(
    answered('keepalive').map(({ message }) => 'traffic' in message),
    [true, false, true],
  );
});

test('a node without a site, or one that has left it, sends a full heartbeat every five seconds', async (t) => {
  const { client, answered, pass } = await inSite();
  const patch = { metadata: { labels: { [SITE_LABEL]: null } } };
  await client.patch('nodes', 'node-a', { patchType: 'merge', patch, target: '' });
  await pass(60);
  t.deepEqual([answered('heartbeat').length, answered('keepalive').length], [1 + 12, 0]);
});

test('a new pod reaches a node in a site at once, and a lost one with the next heartbeat', async (t) => {
  const { stage, link, pass } = await inSite();
  await stage.createPod('sent', 'node-a');
  await stage.until(() => stage.pod('sent')?.status?.phase === 'Running', 1_000);
  await pass(60);
  link.isCut = true;
  await stage.createPod('lost', 'node-a');
  await pass(1);
  link.isCut = false;
  t.is(stage.pod('lost')?.status?.phase, 'Pending');
  await pass(60);
  t.is(stage.pod('lost')?.status?.phase, 'Running');
});

test('a changed node status and a new feed do not wait for the interval', async (t) => {
  const { stage, agent, answered, pass } = await inSite();
  const { runtime } = stage.fleet.machines.get('node-a')!;
  const [image] = await runtime.listImages();
  runtime.listImages = async () => [{ ...image!, names: ['other:1'] }];
  await pass(6);
  t.regex(JSON.stringify(stage.node('node-a')!.status?.images), /other:1/);
  agent.feeds.subscribe(serviceFeed);
  await pass(6);
  t.regex(JSON.stringify(answered('heartbeat').at(-1)!.reply), new RegExp(serviceFeed.name));
});

test('the positions follow when the host does not know the digest', async (t) => {
  const { link, requests, pass } = await inSite();
  link.intercept = (ask) => (ask.method === 'keepalive' ? { ...ask, message: { digest: 'other' } } : ask);
  await pass(60);
  t.deepEqual(
    requests.map(({ method }) => method),
    ['keepalive', 'heartbeat'],
  );
});

test('a node in a site resumes its session as soon as a host pings it', async (t) => {
  const { stage, answered, pass } = await inSite();
  await ping(stage.bus, 'node-a', 1_000);
  await pass(2);
  t.is(answered('resume').length, 1);
});

test('a component can require the short interval, as a load balancer address does', async (t) => {
  const { agent, pass } = await inSite();
  let acknowledged = 0;
  agent.feeds.onAnswered(
    () => acknowledged++,
    () => acknowledged < 3,
  );
  await pass(30);
  t.is(acknowledged, 3);
});

test('a node link reports the pods and feeds that its agent has not confirmed, until it does', async (t) => {
  const { stage, client, agent, link, pass } = await inSite();
  const describe = () =>
    new BusDirectory(stage.bus, stage.clock).ref<NodeLinkProtocol>('node-link', 'node-a').describe({});
  agent.feeds.subscribe(serviceFeed);
  await pass(70);
  t.like(await describe(), { pendingPods: 0 });
  t.deepEqual((await describe()).pendingFeeds, []);
  link.isCut = true;
  await stage.createPod('next', 'node-a');
  const metadata = { name: 'web', namespace: 'default', labels: { [SITE_LABEL]: 'shop' } };
  const spec = { type: 'ExternalName', externalName: 'db.example' };
  await client.create('services', { apiVersion: 'v1', kind: 'Service', metadata, spec });
  await pass(5);
  t.like(await describe(), { pendingPods: 1, pendingFeeds: [serviceFeed.name] });
  link.isCut = false;
  await pass(125);
  const { pendingPods, pendingFeeds } = await describe();
  t.deepEqual([pendingPods, pendingFeeds], [0, []]);
});
