/** A node's DNS server with 10,000 Services, on a loopback port: `dns-server PORT`. */
import { DnsServer } from '../../node-agent/dns/dns-server.js';
import { FeedRecords, type FeedItems } from '../../node-agent/dns/feed-records.js';
import { Resolver } from '../../node-agent/dns/resolver.js';
import { aService, endpointSliceOf, key, SERVICES } from './shop-services.js';

const fixed = <Item>(items: ReadonlyMap<string, Item>): FeedItems<Item> => ({ items, onChange: () => () => {} });
const all = Array.from({ length: SERVICES }, (_, i) => i);
const feeds = {
  services: fixed(new Map(all.map((i) => [key(i), aService(i)]))),
  ends: fixed(new Map(all.map((i) => [key(i), endpointSliceOf(i, 3)]))),
  namespaces: fixed(new Map([['shop', true as const]])),
};
const resolver = new Resolver({
  zone: { domain: 'cluster.local', addresses: ['127.0.0.1'] },
  records: new FeedRecords(feeds, () => Date.now()),
  forwarder: { forward: async () => 'nobody' },
});
await DnsServer.start('127.0.0.1', Number(process.argv[2]), (message, overTcp) => resolver.reply(message, overTcp));
process.stdout.write('ready\n');
