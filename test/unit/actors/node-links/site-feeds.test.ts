/** Tests what the nodes of sites receive, with real node-links and agents. */
import test from 'ava';
import { nodeUpSubject } from '../../../../bus/subjects.js';
import { policyFeed, readMember } from '../../../../networking/policies/policy-feed.js';
import type { AdmissionPlugin } from '../../../../runtime/writes/admission-plugin.js';
import { BadRequestError } from '../../../../schemas/errors.js';
import { ingressFeed } from '../../../../schemas/messages/ingress-feeds.js';
import { ingressProxyNodeFeed } from '../../../../schemas/messages/ingress-proxy-node-feed.js';
import { namespaceFeed } from '../../../../schemas/messages/namespace-feed.js';
import { isInOwnSite, peersAmong, podRangesFeed } from '../../../../schemas/messages/pod-ranges-feed.js';
import { SHARED_LABEL, SITE_LABEL } from '../../../../schemas/sites/site.js';
import { namespaces } from '../../../harness/stage/stage.js';
import { REPAIR_MS, type SiteFeedStage, startSiteFeedStage } from './site-feed-stage.js';
import { asHolder } from './link-stage.js';

const SHARED = { [SHARED_LABEL]: 'true' };
const startShops = () => startSiteFeedStage({ hub: undefined, a1: 'a', a2: 'a', b1: 'b' });

let asks = 0;
const askAs = ({ bus }: SiteFeedStage, node: string, method: string, message: object) =>
  bus.ask(nodeUpSubject(node), {
    id: `ask-${++asks}`,
    address: `node-link/${node}`,
    method,
    message,
    budgetMs: 5_000,
    from: 'system',
  });

test('with one Service for all shops, each site and the other nodes see only their own endpoints', async (t) => {
  const stage = await startShops();
  await stage.createService('default/till');
  await stage.createService('default/office');
  await stage.setEndpoints('default/till', { '10.1.0.1': 'a1', '10.2.0.1': 'b1', '10.0.0.1': 'hub' });
  await stage.setEndpoints('default/office', { '10.0.0.2': 'hub' });
  await stage.settle();
  t.deepEqual(stage.services('a2'), ['default/till']);
  t.deepEqual(stage.services('hub'), ['default/office', 'default/till']);
  t.deepEqual(
    ['a2', 'b1', 'hub'].map((node) => stage.addresses(node, 'default/till')),
    [['10.1.0.1'], ['10.2.0.1'], ['10.0.0.1']],
  );
  t.deepEqual([...stage.copy('a1', namespaceFeed).keys()], ['default']);
});

test('with 20 sites, a change in one site is sent only to its nodes', async (t) => {
  const nodes = Array.from({ length: 40 }, (_, i) => `n${i}`);
  const sites = Object.fromEntries(nodes.map((node, i) => [node, `site-${i >> 1}`]));
  const stage = await startSiteFeedStage({ hub: undefined, ...sites });
  await stage.createService('default/till');
  const ends = Object.fromEntries(nodes.map((node, i) => [`10.1.${i}.1`, node]));
  await stage.setEndpoints('default/till', ends);
  await stage.settle();
  stage.takeSent();
  await stage.setEndpoints('default/till', { ...ends, '10.1.6.2': 'n6' });
  await stage.clock.advance(REPAIR_MS);
  t.deepEqual(
    stage
      .takeSent()
      .map(({ subject }) => subject)
      .sort(),
    ['down.n6.told', 'down.n7.told'],
  );
  t.deepEqual(stage.addresses('n7', 'default/till'), ['10.1.6.1', '10.1.6.2', '10.1.7.1']);
});

test("20 nodes of a site that missed a change are repaired without a broadcast of the site's view", async (t) => {
  const nodes = Array.from({ length: 20 }, (_, i) => `n${i}`);
  const stage = await startSiteFeedStage(Object.fromEntries(nodes.map((node) => [node, 'a'])));
  stage.link.drops = () => true;
  await stage.createService('default/one', { [SITE_LABEL]: 'a' });
  await stage.settle();
  stage.link.drops = () => false;
  await stage.createService('default/two', { [SITE_LABEL]: 'a' });
  await stage.settle();
  stage.takeSent();
  await stage.clock.advance(REPAIR_MS);
  t.true(nodes.every((node) => stage.services(node).length === 2));
  t.false(stage.takeSent().some(({ subject }) => subject.startsWith('nodes.')));
});

test('labels on a Service or its Namespace share it or assign it to a site', async (t) => {
  const stage = await startShops();
  await stage.controlPlane.ensure(namespaces('central', 'shop-b', 'kube-system'));
  await stage.createService('central/stock');
  await stage.createService('shop-b/till');
  await stage.createService('default/prices', SHARED);
  await stage.createService('default/printer', { [SITE_LABEL]: 'a' });
  await stage.createService('kube-system/kube-dns');
  await stage.setEndpoints('default/prices', { '10.0.0.1': 'hub', '10.1.0.1': 'a1', '10.2.0.1': 'b1', '10.9.0.1': '' });
  await stage.label('namespaces', 'central', SHARED_LABEL, 'true');
  await stage.label('namespaces', 'shop-b', SITE_LABEL, 'b');
  await stage.settle();
  t.deepEqual(stage.services('a1'), ['central/stock', 'default/prices', 'default/printer', 'kube-system/kube-dns']);
  t.deepEqual(stage.services('b1'), ['central/stock', 'default/prices', 'kube-system/kube-dns', 'shop-b/till']);
  t.deepEqual(stage.addresses('a1', 'default/prices'), ['10.0.0.1', '10.1.0.1', '10.9.0.1']);
  await stage.label('namespaces', 'central', SHARED_LABEL, undefined);
  await stage.settle();
  t.false(stage.services('a1').includes('central/stock'));
});

test('a Service arrives with a pod that it selects, and outlasts that pod by ten minutes', async (t) => {
  const stage = await startShops();
  await stage.createService('default/db');
  await stage.createService('default/payments', undefined, { type: 'ExternalName', externalName: 'pay.example' });
  await stage.createPod('db-0', 'a1');
  await stage.label('pods', 'default/db-0', 'app', 'db');
  await stage.settle();
  t.deepEqual([stage.services('a2'), stage.services('b1')], [['default/db', 'default/payments'], []]);
  await stage.client.delete('pods', 'default/db-0');
  await stage.until(() => stage.pod('db-0') === undefined);
  await stage.clock.advance(590_000);
  t.deepEqual(stage.services('a2'), ['default/db', 'default/payments']);
  await stage.clock.advance(20_000);
  t.deepEqual(stage.services('a2'), []);
});

test('a node that joins, changes and leaves a site switches its view within seconds', async (t) => {
  const stage = await startShops();
  for (const site of ['a', 'b']) await stage.createService(`default/${site}`, { [SITE_LABEL]: site });
  for (const [site, services] of [
    ['a', ['default/a']],
    ['b', ['default/b']],
    [undefined, ['default/a', 'default/b']],
  ] as const) {
    await stage.move('hub', site);
    await stage.clock.advance(10_000);
    t.deepEqual(stage.services('hub'), [...services]);
  }
});

test('an agent gets no cluster-wide content by claiming refused feeds, or by having no Node', async (t) => {
  const stage = await startShops();
  await stage.createService('default/secret', { [SITE_LABEL]: 'b' });
  await stage.settle();
  stage.takeSent();
  const heartbeat = { desiredRevision: 0, feeds: { services: '' }, refusedFeeds: ['services'] };
  await askAs(stage, 'a1', 'heartbeat', { ...(await asHolder(stage.bus, 'a1')), ...heartbeat });
  await stage.client.delete('nodes', 'a2');
  await stage.settle();
  await askAs(stage, 'a2', 'heartbeat', { ...(await asHolder(stage.bus, 'a2')), ...heartbeat });
  await stage.createService('default/secret-2', { [SITE_LABEL]: 'b' });
  await stage.clock.advance(3_000);
  const own = stage.takeSent().filter(({ subject }) => subject.startsWith('down.a'));
  t.not(own.length, 0);
  t.false(own.some(({ text }) => text.includes('secret')));
});

for (const label of [undefined, 'b'])
  test(`a node stays in its machine's site while its label is ${label ? 'wrong' : 'missing'}`, async (t) => {
    let isRestorable = true;
    const keepLabelWrong: AdmissionPlugin = {
      name: 'KeepLabelWrong',
      handles: ({ definition }) => definition.type === 'nodes',
      check({ object }) {
        if (!isRestorable && object?.metadata.labels?.[SITE_LABEL] === 'a') throw new BadRequestError('not now');
      },
    };
    const stage = await startSiteFeedStage(
      { a1: undefined, b1: 'b' },
      { machineSites: { a1: 'a' }, plugins: [keepLabelWrong] },
    );
    await stage.createService('default/own', { [SITE_LABEL]: 'a' });
    await stage.createService('default/secret', { [SITE_LABEL]: 'b' });
    const labelOfNode = () => stage.node('a1')!.metadata.labels?.[SITE_LABEL];
    isRestorable = false;
    await stage.move('a1', label);
    await stage.clock.advance(REPAIR_MS);
    t.is(labelOfNode(), label);
    t.deepEqual(stage.services('a1'), ['default/own']);
    t.false(stage.takeSentTo('a1').some(({ text }) => text.includes('secret')));
    isRestorable = true;
    await stage.move('a1', 'c');
    await stage.until(() => labelOfNode() === 'a');
  });

test('sites keep paths only to their own nodes and to those with endpoints of shared Services', async (t) => {
  const stage = await startShops();
  const machines = { m1: undefined, m2: undefined, ma: 'a', mb: 'b' };
  for (const [i, [name, site]] of Object.entries(machines).entries()) {
    const metadata = { name, labels: { 'troupe.dev/edge': '', ...(site && { [SITE_LABEL]: site }) } };
    await stage.client.create('nodes', {
      apiVersion: 'v1',
      kind: 'Node',
      metadata,
      spec: { podCIDR: `10.${i}.0.0/24` },
    });
  }
  const peersOf = (node: string) => {
    const { [node]: own, ...others } = Object.fromEntries(stage.copy('hub', podRangesFeed));
    return peersAmong(Object.values(others), own!).length;
  };
  await stage.settle();
  t.deepEqual([...stage.copy('a1', podRangesFeed).keys()], ['ma']);
  t.deepEqual([peersOf('m1'), peersOf('m2')], [1, 1]);
  await stage.createService('default/stock', SHARED);
  await stage.setEndpoints('default/stock', { '10.0.0.5': 'm1', '10.3.0.5': 'mb' });
  await stage.settle();
  t.deepEqual([...stage.copy('a1', podRangesFeed).keys()], ['ma', 'm1']);
  t.deepEqual([peersOf('m1'), peersOf('m2')], [3, 1]);
  const trustedBy = (node: string) =>
    [0, 1, 2, 3].filter((i) => isInOwnSite(stage.copy(node, podRangesFeed).values(), `10.${i}.0.5`));
  t.deepEqual([trustedBy('a1'), trustedBy('hub')], [[2], []]);
  t.deepEqual([...stage.copy('a1', ingressProxyNodeFeed).keys()], ['ma']);
  t.deepEqual([...stage.copy('hub', ingressProxyNodeFeed).keys()], ['m1', 'm2']);
});

test("a site's node may read the certificates of its own Ingresses only", async (t) => {
  const stage = await startShops();
  for (const [name, labels] of Object.entries({ a: { [SITE_LABEL]: 'a' }, b: { [SITE_LABEL]: 'b' }, all: SHARED })) {
    const metadata = { ...stage.metadataOf(`default/${name}`), annotations: { applied: 'all entries' } };
    await stage.createService(`default/${name}`, labels);
    await stage.client.create('secrets', { apiVersion: 'v1', kind: 'Secret', metadata, data: { 'tls.key': 'eA==' } });
    const spec = { tls: [{ secretName: name }], defaultBackend: { service: { name, port: { number: 80 } } } };
    await stage.client.create(ingressFeed.type, {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'Ingress',
      metadata,
      spec,
    });
  }
  await stage.settle();
  const read = (node: string, name: string) => askAs(stage, node, 'getSecret', { namespace: 'default', name });
  t.deepEqual([...stage.copy('a1', ingressFeed).keys()], ['default/a']);
  t.like(await read('a1', 'a'), { data: { 'tls.key': 'eA==' } });
  t.notRegex(JSON.stringify(await read('a1', 'a')), /all entries/);
  for (const name of ['b', 'all']) await t.throwsAsync(read('a1', name), { message: /no relationship found/ });
  await stage.label('nodes', 'a2', 'troupe.dev/edge', 'yes');
  await stage.settle();
  await t.throwsAsync(read('a1', 'a'), { message: /no relationship found/ });
  t.truthy(await read('b1', 'b'), "another site's proxy label does not affect this site");
  t.truthy(await read('hub', 'all'), 'nor the nodes outside the sites');
});

test('a NetworkPolicy allows only the pods that can reach the site, and other pods send it nothing', async (t) => {
  const stage = await startShops();
  const run = async (name: string, node: string) => {
    await stage.createPod(name, node);
    await stage.until(() => stage.pod(name)?.status?.podIP !== undefined);
    await stage.settle();
    return stage.pod(name)!.status!.podIP!;
  };
  const allowed = (node: string) =>
    [...stage.copy(node, policyFeed).keys()].flatMap((key) => readMember(key)?.element ?? []).sort();
  await stage.client.create('networkpolicies.networking.k8s.io', {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: stage.metadataOf('default/same-namespace'),
    spec: { podSelector: {}, ingress: [{ from: [{ podSelector: {} }] }] },
  });
  const own = [await run('one', 'a1'), await run('two', 'a2')];
  stage.takeSent();
  const [other, central] = [await run('other', 'b1'), await run('central', 'hub')];
  t.is(new Set([...own, other, central]).size, 4);
  t.deepEqual(stage.takeSentTo('a1'), []);
  t.deepEqual(allowed('a1'), own.toSorted());
  await stage.createService('default/stock', SHARED);
  await stage.setEndpoints('default/stock', { [central]: 'hub' });
  await stage.settle();
  t.deepEqual(allowed('a1'), [...own, central].sort());
  await stage.move('a2', 'b');
  await stage.settle();
  t.deepEqual(allowed('a1'), [own[0]!, central].sort());
  t.deepEqual(allowed('a2'), [own[1]!, other, central].sort());
});
