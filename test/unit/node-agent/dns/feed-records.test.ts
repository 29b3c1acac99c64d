import test from 'ava';
import { FeedRecords, type FeedItems } from '../../../../node-agent/dns/feed-records.js';
import type { EndpointSliceItem, ServiceItem } from '../../../../schemas/messages/service-feeds.js';

class Items<Item> implements FeedItems<Item> {
  readonly items = new Map<string, Item>();
  readonly #listeners: ((keys: readonly string[]) => void)[] = [];

  onChange(listener: (keys: readonly string[]) => void): () => void {
    this.#listeners.push(listener);
    return () => undefined;
  }

  set(key: string, item: Item | undefined): void {
    if (item === undefined) this.items.delete(key);
    else this.items.set(key, item);
    for (const listener of this.#listeners) listener([key]);
  }
}

const http = { name: 'http', protocol: 'TCP', port: 80 } as const;
const aService = (more: Partial<ServiceItem> = {}): ServiceItem => ({
  type: 'ClusterIP',
  clusterIPs: [],
  ports: [http],
  ...more,
});
const aSlice = (service: string, ...addresses: readonly string[]): EndpointSliceItem => ({
  service,
  family: 'IPv4',
  ports: [
    { ...http, port: 8_080 },
    { name: 'any', protocol: 'TCP' },
  ],
  ends: addresses.map((address) => ({ addresses: [address], ready: true })),
});

function aCluster() {
  const feeds = {
    services: new Items<ServiceItem>(),
    ends: new Items<EndpointSliceItem>(),
    namespaces: new Items<true>(),
  };
  const time = { ms: 5_000 };
  return { ...feeds, time, records: new FeedRecords(feeds, () => time.ms) };
}

test('a Service has the ready endpoints of all its EndpointSlices, with only the numbered ports', (t) => {
  const { services, ends, records } = aCluster();
  services.set('shop/db', aService());
  ends.set('shop/db-a', aSlice('shop/db', '10.0.0.1'));
  ends.set('shop/db-b', { ...aSlice('shop/db', '10.0.0.2'), ends: [{ addresses: ['10.0.0.2'], ready: false }] });
  ends.set('shop/db-c', { ...aSlice('shop/db'), ends: [{ addresses: ['10.0.0.3'], ready: true, hostname: 'db-0' }] });
  const ports = [{ ...http, port: 8_080 }];
  t.deepEqual(records.service('shop', 'db')?.endpoints, [
    { address: '10.0.0.1', hostname: undefined, ports },
    { address: '10.0.0.3', hostname: 'db-0', ports },
  ]);
});

test('a Service loses the endpoints of an EndpointSlice that is deleted or moves to another Service', (t) => {
  const { services, ends, records } = aCluster();
  services.set('shop/a', aService());
  services.set('shop/b', aService());
  const seen = () => ['a', 'b'].map((name) => records.service('shop', name)!.endpoints.length);
  ends.set('shop/x', aSlice('shop/a', '10.0.0.1'));
  t.deepEqual(seen(), [1, 0]);
  ends.set('shop/x', aSlice('shop/b', '10.0.0.1'));
  t.deepEqual(seen(), [0, 1]);
  ends.set('shop/x', undefined);
  t.deepEqual(seen(), [0, 0]);
  services.set('shop/a', undefined);
  t.is(records.service('shop', 'a'), undefined);
});

test('an address resolves to its Services, and the SOA serial follows the time of the last change', (t) => {
  const { services, ends, records, time } = aCluster();
  services.set('shop/web', aService({ clusterIPs: ['10.96.0.20'] }));
  ends.set('shop/x', aSlice('shop/web', '10.0.0.1'));
  const namesAt = (address: string) => records.withAddress(address).map(({ name }) => name);
  t.deepEqual([namesAt('10.96.0.20'), namesAt('10.0.0.1'), namesAt('10.0.0.2')], [['web'], ['web'], []]);
  t.is(records.serial, 5);
  time.ms = 9_999;
  services.set('shop/web', undefined);
  t.is(records.serial, 9);
  time.ms = 1_000;
  services.set('shop/web', aService());
  t.is(records.serial, 9);
});

test('namespaces come from the namespace feed, or from Services while that feed is empty', (t) => {
  const { services, namespaces, records } = aCluster();
  services.set('shop/web', aService());
  t.deepEqual([records.hasNamespace('shop'), records.hasNamespace('bare')], [true, false]);
  namespaces.set('bare', true);
  t.deepEqual([records.hasNamespace('shop'), records.hasNamespace('bare')], [false, true]);
});

test('an ExternalName target is lowercased and loses its trailing dot', (t) => {
  const { services, records } = aCluster();
  services.set('shop/mail', aService({ type: 'ExternalName', externalName: 'Mail.Example.com.' }));
  t.is(records.service('shop', 'mail')?.externalName, 'mail.example.com');
});
