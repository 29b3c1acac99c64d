/** From a Compose file to the answers and rules of a node. */
import test from 'ava';
import { frontendsOf } from '../../../../networking/services/frontends.js';
import { AliasAnswerer } from '../../../../node-agent/dns/alias-answerer.js';
import { type FeedItems, FeedRecords } from '../../../../node-agent/dns/feed-records.js';
import { recordTypes } from '../../../../node-agent/dns/message-format.js';
import { aliasFeed } from '../../../../schemas/messages/alias-feeds.js';
import { type EndpointItem, type EndpointSliceItem, serviceFeed } from '../../../../schemas/messages/service-feeds.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { selectorOfStack } from '../../../../schemas/stacks/stack-labels.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';
import { convert, sharedOf, specOf, web } from '../../compose/convert/converted.js';

const [STABLE, FIRST, SECOND, CLIENT] = ['10.96.0.7', '10.0.0.9', '10.0.0.10', '10.0.1.1'];
const feedOf = <T>(entries: (readonly [string, T])[]): FeedItems<T> => ({
  items: new Map(entries),
  onChange: () => () => {},
});
const anEndpoint = (address: string, more: object = {}): EndpointItem => ({
  addresses: [address],
  ready: true,
  ...more,
});
const aSlice = (ends: readonly EndpointItem[]): EndpointSliceItem => ({
  service: 'shop/web',
  family: 'IPv4',
  ports: [],
  ends,
});

async function aResolver(keys: string, pods: readonly string[], routesServices = true) {
  const objects = sharedOf(await convert(web(keys)), 'Service').map((one) => {
    const spec = { ...specOf(one), clusterIPs: [specOf(one)['clusterIP'] ?? STABLE] };
    return [`shop/${one.metadata.name}`, { ...one, spec } as unknown as KubeObject] as const;
  });
  const feeds = {
    services: feedOf(objects.map(([key, one]) => [key, serviceFeed.project(one)!])),
    ends: feedOf([['shop/web-1', aSlice(pods.map((pod) => anEndpoint(pod)))]]),
    namespaces: feedOf<true>([]),
  };
  const answerer = new AliasAnswerer({
    clock: new ManualClock(),
    zone: { domain: 'cluster.local', addresses: [] },
    records: new FeedRecords(
      feeds,
      () => 0,
      () => routesServices,
    ),
    aliases: feedOf(objects.map(([key, one]) => [key, aliasFeed.project(one) ?? []])),
    networks: feedOf([]),
    podAt: (address) => ({ namespace: 'shop', labels: selectorOfStack('shop', address === CLIENT ? 'proxy' : 'web') }),
  });
  return async (name: string, client = CLIENT) =>
    (await answerer.answer(name, recordTypes.A, client))?.answers.flatMap((one) =>
      'address' in one ? one.address : [],
    );
}

test("a single replica's names resolve to its stable address, except for itself", async (t) => {
  const resolve = await aResolver('hostname: www', [FIRST]);
  for (const name of ['web', 'www', 'shop-web-1', 'web.shop_default']) {
    t.deepEqual(await resolve(name), [STABLE], name);
    t.deepEqual(await resolve(name, SECOND), [SECOND], name);
  }
  t.deepEqual(await resolve('tasks.web'), [FIRST]);
});

test('each of several replicas has a name, and they find each other', async (t) => {
  const resolve = await aResolver('scale: 3', [SECOND, FIRST]);
  t.deepEqual(await resolve('web'), [STABLE]);
  t.deepEqual(await resolve('web', FIRST), [FIRST, SECOND]);
  t.deepEqual(await Promise.all([1, 2, 3].map((n) => resolve(`shop-web-${n}`))), [[FIRST], [SECOND], []]);
});

test('no stable address is returned with dnsrr, without pods, or by a node that does not forward it', async (t) => {
  t.deepEqual(await (await aResolver('deploy: {endpoint_mode: dnsrr}', [FIRST]))('web'), [FIRST]);
  t.deepEqual(await (await aResolver('', []))('web'), []);
  t.deepEqual(await (await aResolver('', [FIRST], false))('web'), [FIRST]);
});

test('the stable address prefers healthy pods that stay, and otherwise uses any', (t) => {
  const service = { type: 'ClusterIP', clusterIPs: [STABLE], ports: [], allPorts: true } as const;
  const chosen = (...ends: EndpointItem[]) =>
    frontendsOf(service, [aSlice(ends)], { node: 'a', addresses: [] })[0]!.ends.map(({ address }) => address);
  const unhealthy = anEndpoint(SECOND, { serving: false });
  t.deepEqual(chosen(anEndpoint(FIRST), unhealthy), [FIRST]);
  t.deepEqual(chosen(anEndpoint(FIRST, { terminating: true }), anEndpoint(SECOND)), [SECOND]);
  t.deepEqual(chosen(unhealthy), [SECOND]);
  t.deepEqual(chosen(), []);
});
