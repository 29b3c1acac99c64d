import test from 'ava';
import { AliasAnswerer } from '../../../../node-agent/dns/alias-answerer.js';
import type { NamedService } from '../../../../node-agent/dns/cluster-records.js';
import { dnsLimits } from '../../../../node-agent/dns/dns-limits.js';
import { recordTypes, responseCodes } from '../../../../node-agent/dns/message-format.js';
import { type AliasItem, aliasFeed, sharedNetworkFeed } from '../../../../schemas/messages/alias-feeds.js';
import { DNS_ALIASES } from '../../../../schemas/stacks/dns-aliases.js';
import { MEMBER, sharedNetworkLabel } from '../../../../schemas/stacks/stack-labels.js';
import { ManualClock, settle } from '../../../harness/stage/manual-clock.js';
import { recordsOf } from '../../../harness/fixtures/records-of-a-shop.js';

const PROXY = sharedNetworkLabel('proxy');
const joined = { [PROXY]: MEMBER };
const anObject = (metadata: object) => ({ apiVersion: 'v1', kind: 'Any', metadata }) as never;

/** The namespaces `shop` and `edge` have joined the shared network. A client's address is `NAMESPACE[/member]`. */
function aCluster() {
  const [clock, services, aliases] = [new ManualClock(), [] as NamedService[], new Map<string, readonly AliasItem[]>()];
  let notify: (keys: readonly string[]) => void = () => {};
  const networks = ['shop', 'edge'].map(
    (name) => [name, sharedNetworkFeed.project(anObject({ labels: joined }))!] as const,
  );
  const answerer = new AliasAnswerer({
    clock,
    zone: { domain: 'cluster.local', addresses: [] },
    records: recordsOf(services),
    aliases: { items: aliases, onChange: (listener) => ((notify = listener), () => {}) },
    networks: { items: new Map(networks), onChange: () => () => {} },
    podAt: (address) =>
      address === '' ? undefined : { namespace: address.split('/')[0]!, labels: address.includes('/') ? joined : {} },
  });
  const add = (key: string, address: string | undefined, annotations: Record<string, string> = {}) => {
    const [namespace = '', name = ''] = key.split('/');
    services.unshift({ namespace, name, addresses: [], ports: [], endpoints: address ? [{ address, ports: [] }] : [] });
    aliases.set(key, aliasFeed.project(anObject({ annotations })) ?? []);
    notify([key]);
  };
  const ask = async (client: string, name: string) => {
    const answer = answerer.knows(name) ? await answerer.answer(name, recordTypes.A, client) : undefined;
    if (answer?.code === responseCodes.nameError) return 'NXDOMAIN';
    return answer?.answers.map((one) => (one.name === name && 'address' in one ? one.address : '?')).join(' ');
  };
  const search = (client: string, name: string) => ask(client, `${name}.${client.split('/')[0]}.svc.cluster.local`);
  return { clock, add, ask, search };
}

test('an alias resolves with and without the search domain, to the addresses of all Services that have it', async (t) => {
  const { add, ask, search } = aCluster();
  add('shop/a', '10.0.0.1', { [DNS_ALIASES]: 'My_DB, db.internal' });
  add('shop/b', '10.0.0.2', { [DNS_ALIASES]: 'my_db,not valid' });
  t.is(await search('shop', 'my_db'), '10.0.0.1 10.0.0.2');
  t.is(await search('shop', 'db.internal'), '10.0.0.1');
  t.is(await ask('shop', 'db.internal'), '10.0.0.1');
  t.is(await search('shop', 'not valid'), undefined);
});

test("a namespace cannot capture other pods' lookups through their search path", async (t) => {
  const { add, ask, search } = aCluster();
  add('com/a', '10.0.0.1', { [DNS_ALIASES]: 'www.example,www.example.com' });
  t.is(await ask('shop', 'www.example.com.svc.cluster.local'), undefined);
  t.is(await ask('shop', 'www.example.com'), undefined);
  t.is(await search('shop', 'www.example.com'), undefined);
});

test('an alias on a shared network needs the label on the client, its namespace and that of the Service', async (t) => {
  const { add, search } = aCluster();
  add('shop/web', '10.0.0.1', { [PROXY]: 'web', [DNS_ALIASES]: 'private' });
  add('stranger/web', '10.0.0.9', { [PROXY]: 'web' });
  t.is(await search('edge/member', 'web'), '10.0.0.1');
  t.is(await search('edge/member', 'private'), undefined);
  t.is(await search('edge', 'web'), undefined);
  t.is(await search('stranger/member', 'web'), undefined);
});

test("a shared alias shadows neither a name in the client's namespace nor another cluster name", async (t) => {
  const { add, search } = aCluster();
  const clusterNames = ['kubernetes.default', 'kubernetes.default.svc', 'kubernetes.default.svc.cluster.local'];
  add('default/kubernetes', '10.0.0.3');
  add('shop/all', '10.0.0.1', { [PROXY]: ['db', 'my_db', ...clusterNames].join() });
  add('edge/db', undefined);
  add('edge/own', '10.0.0.2', { [DNS_ALIASES]: 'my_db' });
  t.is(await search('edge/member', 'my_db'), '10.0.0.2');
  for (const name of ['db', ...clusterNames]) t.is(await search('edge/member', name), undefined, name);
});

test('a lookup waits for the first endpoint, and gets NXDOMAIN if none comes', async (t) => {
  const { clock, add, search } = aCluster();
  add('shop/db', undefined, { [DNS_ALIASES]: 'db' });
  add('shop/never', undefined, { [DNS_ALIASES]: 'never' });
  const answers = Promise.all([search('shop', 'db'), search('shop', 'never')]);
  await clock.advance(dnsLimits.holdMs / 2);
  add('shop/db', '10.0.0.1', { [DNS_ALIASES]: 'db' });
  await clock.advance(dnsLimits.holdMs);
  t.deepEqual(await answers, ['10.0.0.1', 'NXDOMAIN']);
});

test('only a bounded number of lookups wait', async (t) => {
  const { add, search } = aCluster();
  add('shop/db', undefined, { [DNS_ALIASES]: 'db' });
  let answered = 0;
  for (let i = 0; i < dnsLimits.heldQueriesMax + 3; i++) void search('shop', 'db').then(() => answered++);
  await settle();
  t.is(answered, 3);
  add('blog/db', undefined, { [DNS_ALIASES]: 'db' });
  void search('blog', 'db').then(() => answered++);
  await settle();
  t.is(answered, 3, "another namespace's lookup still waits");
});
