import test from 'ava';
import { compileTable, podListenAddressesOf } from '../../../../node-agent/ingress-proxy/haproxy/compile-table.js';
import { BackendNames } from '../../../../node-agent/ingress-proxy/haproxy/backend-names.js';
import { withUpdatedEndpoints } from '../../../../node-agent/ingress-proxy/haproxy/endpoint-updates.js';
import { runtimeChange } from '../../../../node-agent/ingress-proxy/haproxy/proxy-changes.js';
import { textsOf } from '../../../../node-agent/ingress-proxy/haproxy/proxy-files.js';
import type { RuntimeCommand } from '../../../../node-agent/ingress-proxy/haproxy/runtime-command.js';
import { trialTexts } from '../../../../node-agent/ingress-proxy/haproxy/trial-texts.js';
import type { RoutingTable } from '../../../../networking/proxy/routing-table.js';
import {
  aService,
  anIngress,
  routingTableOf,
  anEndpointSlice,
  tlsData,
} from '../../../harness/fixtures/ingress-fixtures.js';

const place = { addresses: ['127.0.0.1'], ownCertificate: 'OWN' };

const PORTS = [
  { name: 'http', protocol: 'TCP', port: 8_080 },
  { name: 'next', protocol: 'TCP', port: 9_090 },
] as const;
const ENDS = [
  { name: 'http', protocol: 'TCP', port: 3_000 },
  { name: 'next', protocol: 'TCP', port: 4_000 },
] as const;

interface World {
  readonly hosts?: readonly string[];
  readonly pods?: number;
  readonly secret?: Record<string, string>;
  readonly port?: number;
}

function tableFor({ hosts = ['a.example'], pods = 1, secret, port = 8_080 }: World): RoutingTable {
  const backend = `{ service: { name: web, port: { number: ${port} } } }`;
  const rules = hosts.map(
    (host) => `{ host: ${host}, http: { paths: [{ path: /, pathType: Prefix, backend: ${backend} }] } }`,
  );
  const tls = secret ? 'tls: [{ hosts: [tls.example], secretName: own }]\n' : '';
  return routingTableOf({
    ingresses: { 'shop/web': anIngress(`ingressClassName: troupe\n${tls}rules: [${rules.join(', ')}]`) },
    services: { 'shop/web': aService({ ports: PORTS }) },
    ends: [{ ...anEndpointSlice('shop/web', pods), ports: ENDS }],
    ...(secret && { secrets: { 'shop/own': secret } }),
  });
}

function filesFor(before: World, after: World) {
  const names = new BackendNames();
  const files = compileTable(tableFor(before), place, names);
  return [files, compileTable(tableFor(after), place, new BackendNames(names))] as const;
}

const changed = (before: World, after: World) => runtimeChange(...filesFor(before, after));

const texts = (commands: readonly RuntimeCommand[] = []): string[] => commands.map(({ text }) => text);

test('a new pod is added as a ready server, and a removed pod is put into maintenance', (t) => {
  const server = 'pool.0/10.1.0.2:3000';
  t.deepEqual(texts(changed({}, { pods: 2 })?.commands), [
    `add server ${server} 10.1.0.2:3000`,
    `set server ${server} weight 1`,
    `set server ${server} state ready`,
  ]);
  t.deepEqual(changed({ pods: 2 }, {}), { commands: [{ text: `set server ${server} state maint` }], gone: [server] });
});

test('a host is added after its path rules and removed before them', (t) => {
  const hosts = ['a.example', 'b.example'];
  const { commands = [] } = changed({}, { hosts }) ?? {};
  t.deepEqual(
    commands.map(({ text, payload }) => [text, payload]),
    [
      ['add map http-80.path.map', 'b.example/ shop.web.1.0|pool.0|-|i\n'],
      ['add map tls-443.path.map', 'b.example/ shop.web.1.0|pool.0|-|i\n'],
      ['add map http-80.host.map', 'b.example b.example\n'],
      ['add map tls-443.host.map', 'b.example b.example\n'],
    ],
  );
  t.deepEqual(texts(changed({ hosts }, {})?.commands).slice(1), [
    'del map tls-443.host.map b.example',
    'del map http-80.path.map b.example/',
    'del map tls-443.path.map b.example/',
  ]);
});

test('many new hosts replace each map atomically, and no host name appears in a command line', (t) => {
  const hosts = Array.from({ length: 200 }, (_, i) => `h${i}.example`);
  const { commands = [] } = changed({}, { hosts }) ?? {};
  t.true(texts(commands).every((text) => !text.includes('.example')));
  t.deepEqual(texts(commands).slice(0, 3), [
    'prepare map http-80.host.map',
    'add map @newest http-80.host.map',
    'commit map @newest http-80.host.map',
  ]);
});

test('a renewed certificate is added before the old one is deleted', (t) => {
  const [old, renewed] = [tlsData('tls.example'), tlsData('tls.example')];
  const said = texts(changed({ secret: old }, { secret: renewed })?.commands).map((text) =>
    text.replace(/\w{32}/, 'ID'),
  );
  t.deepEqual(said, [
    'new ssl cert ID.pem',
    'set ssl cert ID.pem',
    'commit ssl cert ID.pem',
    'add ssl crt-list tls-443.list',
    'del ssl crt-list tls-443.list ID.pem',
    'del ssl cert ID.pem',
  ]);
});

test('no change sends no commands, and a new backend gets its servers before traffic is routed to it', (t) => {
  t.deepEqual(changed({}, {}), { commands: [], gone: [] });
  const { commands = [], gone } = changed({}, { port: 9_090 }) ?? {};
  t.deepEqual(texts(commands), [
    'add server pool.1/10.1.0.1:4000 10.1.0.1:4000',
    'set server pool.1/10.1.0.1:4000 weight 1',
    'set server pool.1/10.1.0.1:4000 state ready',
    'set map http-80.path.map a.example/ shop.web.0.0|pool.1|-|i',
    'set map tls-443.path.map a.example/ shop.web.0.0|pool.1|-|i',
    'set server pool.0/10.1.0.1:3000 state maint',
  ]);
  t.deepEqual(gone, ['pool.0/10.1.0.1:3000']);
});

test('an endpoint change reuses the rest of the compiled configuration', (t) => {
  const table = tableFor({ secret: tlsData('tls.example') });
  const [id] = Object.keys(table.pools);
  const files = compileTable(table, place);
  const next = { ...table, pools: { [id!]: tableFor({ pods: 2 }).pools[id!]! } };
  const moved = withUpdatedEndpoints({ table, context: place, files }, next, place)!;
  t.deepEqual(moved.files, compileTable(next, place));
  t.is(moved.files.maps, files.maps);
  t.is(withUpdatedEndpoints({ table, context: place, files }, tableFor({}), place), undefined);
  t.is(withUpdatedEndpoints({ table, context: place, files }, next, { ...place, addresses: ['127.0.0.2'] }), undefined);
});

test('the HAProxy configuration check includes new certificates and skips those already served', (t) => {
  const [old, next] = [tlsData('tls.example'), tlsData('tls.example')];
  const [before, after] = filesFor({ secret: old }, { secret: next });
  const certificates = (texts: ReadonlyMap<string, string>) =>
    [...texts.keys()].filter((file) => /^\w{32}\.pem$/.test(file));
  const whole = textsOf(after);
  t.is(certificates(trialTexts(whole, after, before)).length, 1);
  t.is(certificates(trialTexts(whole, after, after)).length, 0);
  t.is(trialTexts(whole, after, after).get('tls-443.list'), 'own.pem none.invalid\n');
  t.deepEqual(trialTexts(whole, after, undefined), whole);
});

test('a client certificate for backends is included in the check even if it is already served', (t) => {
  const table = tableFor({ secret: tlsData('tls.example') });
  const [certificate] = Object.keys(table.certificates);
  const trust = { name: 'pod.example', certificate: certificate! };
  const pools = Object.entries(table.pools).map(([id, pool]) => [id, { ...pool, protocol: 'https', trust }]);
  const files = compileTable({ ...table, pools: Object.fromEntries(pools) }, place);
  t.true(trialTexts(textsOf(files), files, files).has(`${certificate}.pem`));
});

test("pods reach the proxy at its mapped port and at the table's", (t) => {
  const node = { addresses: ['10.0.0.1'], podsAddress: '10.244.0.1', ports: { 443: 8443 } };
  const listener = { port: 443 } as RoutingTable['listeners'][number];
  t.deepEqual(podListenAddressesOf(listener, node), ['10.244.0.1:8443', '10.244.0.1:443']);
});
