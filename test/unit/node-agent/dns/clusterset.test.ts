import test from 'ava';
import { answerOf } from '../../../../node-agent/dns/answerer.js';
import { FeedRecords } from '../../../../node-agent/dns/feed-records.js';
import { recordTypes, responseCodes } from '../../../../node-agent/dns/message-format.js';
import { Resolver } from '../../../../node-agent/dns/resolver.js';
import { derivedNameOf } from '../../../../schemas/multicluster/multicluster-service.js';
import type { EndpointSliceItem, ServiceItem } from '../../../../schemas/messages/service-feeds.js';
import { aQuery } from '../../../harness/fixtures/a-query.js';

const ports = [{ name: 'http', protocol: 'TCP', port: 80 }] as const;
const LONG = 'x'.repeat(63);
const feedOf = <Item>(items: Record<string, Item>) => ({
  items: new Map(Object.entries(items)),
  onChange: () => () => {},
});
const service = (imports: string | undefined, ...clusterIPs: string[]): ServiceItem => ({
  type: 'ClusterIP',
  clusterIPs,
  ports,
  imports,
});
const slice = (name: string, cluster: string, address: string, hostname?: string): EndpointSliceItem => ({
  service: `shop/${name}-clusterset`,
  family: 'IPv4',
  ports,
  ends: [{ addresses: [address], ready: true, hostname }],
  cluster,
});

function recordsOf(services: Record<string, ServiceItem>): FeedRecords {
  const ends = {
    a: slice('db', 'eu', '10.1.0.1', 'db-0'),
    b: slice('db', 'us', '10.2.0.1', 'db-0'),
    c: slice('db', 'us', '10.2.0.2'),
    d: slice('web', 'eu', '10.1.0.9'),
  };
  return new FeedRecords(
    { services: feedOf(services), ends: feedOf(ends), namespaces: feedOf({ shop: true as const }) },
    () => 0,
  );
}

const records = recordsOf({
  'shop/web': service(undefined, '10.96.0.1'),
  'shop/web-clusterset': service('web', '10.96.0.2'),
  'shop/db-clusterset': service('db'),
  'shop/own-clusterset': service(undefined, '10.96.0.3'),
  [`shop/${derivedNameOf(LONG)}`]: service(LONG, '10.96.0.4'),
});

function ask(name: string, type: 'A' | 'SRV' = 'A'): string {
  const zone = { domain: 'clusterset.local', addresses: [] };
  const { code, answers } = answerOf(
    records.clusterSet!,
    zone,
    `${name}.shop.svc.clusterset.local`,
    recordTypes[type],
  )!;
  const texts = answers.map((one) =>
    'address' in one ? one.address : 'target' in one && one.target.split('.shop')[0],
  );
  return code === responseCodes.nameError ? 'NXDOMAIN' : texts.join(' ');
}

test('an imported name resolves to its ClusterSet IP, and names neither clusters nor endpoints', (t) => {
  t.is(ask('web'), '10.96.0.2');
  t.is(ask(LONG), '10.96.0.4');
  t.is(ask('_http._tcp.web', 'SRV'), 'web');
  for (const name of ['own', 'eu.web', '10-1-0-9.eu.web']) t.is(ask(name), 'NXDOMAIN');
});

test('the endpoints of a headless import are named below their clusters, and have no reverse names', (t) => {
  t.is(ask('db'), '10.1.0.1 10.2.0.1 10.2.0.2');
  t.is(ask('db-0.us.db'), '10.2.0.1');
  t.is(ask('_http._tcp.db', 'SRV'), 'db-0.eu.db db-0.us.db 10-2-0-2.us.db');
  for (const name of ['eu.db', 'db-0.db', 'db-0.asia.db']) t.is(ask(name), 'NXDOMAIN');
  t.deepEqual(records.withAddress('10.1.0.1'), []);
});

test('clusterset.local is answered with its own schema version, and is forwarded while nothing is imported', async (t) => {
  const forwarded: string[] = [];
  const forwarder = { forward: async (name: string) => (forwarded.push(name), 'nobody' as const) };
  const replyFrom = (some: FeedRecords) =>
    new Resolver({ zone: { domain: 'cluster.local', addresses: [] }, records: some, forwarder }).reply(
      aQuery('dns-version.clusterset.local', 'TXT'),
      false,
    );
  t.true((await replyFrom(records))!.includes('1.0.0'));
  t.deepEqual(forwarded, []);
  await replyFrom(recordsOf({}));
  t.deepEqual(forwarded, ['dns-version.clusterset.local']);
});
