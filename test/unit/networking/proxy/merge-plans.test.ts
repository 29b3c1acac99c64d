import test from 'ava';
import type { RoutingPlan } from '../../../../networking/proxy/routing-plan.js';
import type { ServerName, TlsService } from '../../../../networking/proxy/routing-table.js';
import { mergePlans } from '../../../../networking/proxy/merge-plans.js';

const planWith = (serves: Partial<TlsService>): RoutingPlan => ({
  listeners: [
    { id: 'tls-443', port: 443, serves: { protocol: 'TLS', names: [], hosts: [], otherNames: 'refuse', ...serves } },
  ],
  pools: {},
  certificates: {},
  notes: [],
});

const hostsOf = (...names: string[]) => names.map((name) => ({ name, rules: [] }));

/** `NAME MODE CERTIFICATES` of all server names. */
function namesOf(ofGateway: readonly ServerName[], ofIngresses: Partial<TlsService>): string[] {
  const [listener] = mergePlans(planWith({ names: ofGateway }), planWith(ofIngresses)).listeners;
  if (listener?.serves.protocol !== 'TLS') return [];
  return listener.serves.names.map(({ name, mode, certificates = [] }) => [name, mode, ...certificates].join(' '));
}

test('a catch-all TLS passthrough Gateway does not capture Ingress hosts, with or without a certificate', (t) => {
  const any: ServerName = { name: '', mode: 'passthrough', targets: [] };
  const hosts = hostsOf('', 'a.example', 'b.example', 'c.other');
  const own: ServerName = { name: 'a.example', mode: 'http', certificates: ['a'] };
  t.deepEqual(namesOf([any], { hosts, names: [own] }), [
    ' passthrough',
    'a.example http a',
    'b.example http',
    'c.other http',
  ]);
  const wide: ServerName = { name: '*.example', labels: 'one', mode: 'http', certificates: ['wide'] };
  t.true(namesOf([any], { hosts, names: [wide] }).includes('b.example http wide'));
});

test('a Gateway keeps the hosts that it names, and no server name is added where it terminates TLS', (t) => {
  const named: ServerName = { name: 'a.example', mode: 'passthrough', targets: [] };
  const wide: ServerName = { name: '*.example', labels: 'any', mode: 'http', certificates: ['wide'] };
  const hosts = hostsOf('a.example', 'b.example');
  t.deepEqual(namesOf([named, wide], { hosts }), ['a.example passthrough', '*.example http wide']);
});
