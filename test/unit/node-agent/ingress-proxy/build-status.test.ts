import test from 'ava';
import { certificateExpiries } from '../../../../node-agent/ingress-proxy/build-status.js';
import type { ServerName, RoutingTable } from '../../../../networking/proxy/routing-table.js';
import { tlsData } from '../../../harness/fixtures/ingress-fixtures.js';

test('a certificate is parsed once, however many hosts use it and however often its expiry is read', (t) => {
  const atMs = Date.UTC(2026, 0, 1);
  const chain = Buffer.from(tlsData('a.example', atMs)['tls.crt']!, 'base64').toString();
  let reads = 0;
  const certificate = {
    key: '',
    get chain() {
      reads++;
      return chain;
    },
  };
  const names = ['a.example', 'b.example'].map((name): ServerName => ({ name, mode: 'http', certificates: ['one'] }));
  const table: RoutingTable = {
    listeners: [{ id: 'tls-443', port: 443, serves: { protocol: 'TLS', names, hosts: [], otherNames: 'serve' } }],
    pools: {},
    certificates: { one: certificate },
  };
  const end = atMs / 1_000 + 3_600;
  for (let i = 0; i < 2; i++)
    t.deepEqual(
      [...certificateExpiries(table)],
      names.map(({ name }) => [name, end]),
    );
  t.is(reads, 1);
});
