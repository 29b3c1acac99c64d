import test from 'ava';
import type { VirtualHost, ProxyListener, ProxyRule, RoutingTable } from '../../../networking/proxy/routing-table.js';
import { findDefects } from '../../harness/routing-table-defects.js';

const aRule = (rule: Partial<ProxyRule> = {}): ProxyRule => ({
  id: 'r1',
  source: 'Ingress/default/web',
  path: { kind: 'prefix', value: '/' },
  action: { kind: 'forward', targets: [{ weight: 1, pool: 'p1' }] },
  ...rule,
});
const aHost = (name: string, ...rules: ProxyRule[]): VirtualHost => ({ name, rules });
const aListener = (...hosts: VirtualHost[]): ProxyListener => ({
  id: 'http',
  port: 80,
  serves: { protocol: 'HTTP', hosts },
});
const aTable = (...listeners: ProxyListener[]): RoutingTable => ({
  listeners,
  pools: { p1: { source: 'default/web:80', protocol: 'http', ends: [{ address: '10.0.0.1', port: 8080 }] } },
  certificates: {},
});

test('a valid table has no defects', (t) => {
  const hosts = [aHost('a.example', aRule()), aHost('*.example'), aHost('')];
  t.deepEqual(findDefects(aTable(aListener(...hosts))), []);
});

test('a path or host that is not a single safe token in a configuration file is a defect', (t) => {
  const isFound = (listener: ProxyListener) => findDefects(aTable(listener)).length > 0;
  for (const value of ['/a b', '/a\nb.example/ p1', '/a\r', '/a\u0000', '/ä', '#a', '', 'a']) {
    t.true(isFound(aListener(aHost('a.example', aRule({ path: { kind: 'prefix', value } })))), JSON.stringify(value));
  }
  for (const name of ['a example', 'a.example\n', 'A.example', '#a', '*', 'a.*', '.a']) {
    t.true(isFound(aListener(aHost(name))), JSON.stringify(name));
  }
});

test('a line break is detected in a nested value', (t) => {
  const filters = { responseHeaders: { set: [{ name: 'x-a', value: 'b\nbind :81' }] } };
  t.deepEqual(findDefects(aTable(aListener(aHost('', aRule({ filters }))))), [
    String.raw`"b\nbind :81" has characters that no file may have`,
  ]);
});

test('dangling references and duplicates are defects', (t) => {
  const lost = aRule({ action: { kind: 'forward', targets: [{ weight: 1, pool: 'p2' }] } });
  t.deepEqual(findDefects(aTable(aListener(aHost('', lost), aHost('')), aListener())), [
    'http: * stands there twice',
    'http: no pool p2',
    'two listeners have :80',
  ]);
});
