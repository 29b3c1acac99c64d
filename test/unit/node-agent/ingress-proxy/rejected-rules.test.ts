import test from 'ava';
import { compileTable } from '../../../../node-agent/ingress-proxy/haproxy/compile-table.js';
import { CONFIG_FILE, textsOf } from '../../../../node-agent/ingress-proxy/haproxy/proxy-files.js';
import { RejectedEntries } from '../../../../node-agent/ingress-proxy/haproxy/rejected-entries.js';
import type { ProxyRule, RoutingTable } from '../../../../networking/proxy/routing-table.js';

const ruleOf = (id: string, regex: string): ProxyRule => ({
  id,
  source: `Ingress/shop/${id}`,
  path: { kind: 'regex', value: regex },
  action: { kind: 'forward', targets: [{ weight: 1, pool: 'web' }] },
});

const tableOf = (rules: readonly ProxyRule[], pods = 1): RoutingTable => ({
  listeners: [
    { id: 'http-80', port: 80, serves: { protocol: 'HTTP', hosts: [{ name: 'a.example', rules }] } },
    {
      id: 'tls-443',
      port: 443,
      serves: {
        protocol: 'TLS',
        names: [{ name: 'a.example', mode: 'http', certificates: ['weak'] }],
        hosts: [],
        otherNames: 'serve',
      },
    },
  ],
  pools: {
    web: {
      source: 'shop/web:80',
      protocol: 'http',
      ends: Array.from({ length: pods }, (_, i) => ({ address: `10.1.0.${i + 1}`, port: 80 })),
    },
  },
  certificates: { weak: { chain: 'CHAIN', key: 'KEY' } },
});

const configOf = (table: RoutingTable): string =>
  textsOf(compileTable(table, { addresses: ['127.0.0.1'], ownCertificate: 'OWN' })).get(CONFIG_FILE)!;

/** Builds the HAProxy alert for the configuration line of a rule. */
function alertFor(config: string, rule: string, words = 'missing closing parenthesis'): string {
  const line = config.split('\n').findIndex((text) => text.endsWith(` # ${rule}`)) + 1;
  return `[ALERT]    (7) : config : parsing [${CONFIG_FILE}:${line}] : error detected: ${words}`;
}

test('exactly the rules with alerts in a configuration check are excluded, all in one pass', (t) => {
  const table = tableOf([ruleOf('good', '/a'), ruleOf('bad', '/('), ruleOf('worse', '/[')]);
  const config = configOf(table);
  const parts = new RejectedEntries();
  const message = [
    '[NOTICE]   (7) : haproxy version is 3.0',
    alertFor(config, 'good').replace('ALERT', 'WARNING'),
    alertFor(config, 'bad', `regex '[ALERT] ${CONFIG_FILE}:1 SSL Context 'weak.pem'`),
    alertFor(config, 'worse'),
    `[ALERT]    (7) : config : Error(s) found in configuration file : ${CONFIG_FILE}`,
  ].join('\n');
  t.true(parts.record(message, config, table));
  t.deepEqual(parts.sources, ['Ingress/shop/bad', 'Ingress/shop/worse']);
  const left = configOf(parts.without(table));
  t.true(left.includes(' # good\n') && !left.includes(' # bad\n') && !left.includes(' # worse\n'));
  t.false(parts.record('[ALERT]    (7) : config : out of memory', left, table), 'nothing new');
});

test('a rejected rule stays rejected across endpoint changes, until it is changed or removed', (t) => {
  const rules = [ruleOf('bad', '/('), ruleOf('worse', '/[')];
  const table = tableOf(rules);
  const config = configOf(table);
  const parts = new RejectedEntries();
  parts.record(`${alertFor(config, 'bad')}\n${alertFor(config, 'worse')}`, config, table);
  parts.forgetChanged(tableOf(rules, 3));
  t.is(parts.sources.length, 2);
  parts.forgetChanged(tableOf([ruleOf('bad', '/()'), rules[1]!]));
  t.deepEqual(parts.sources, ['Ingress/shop/worse']);
  parts.forgetChanged(tableOf([]));
  t.deepEqual(parts.sources, []);
});

test('a rejected certificate is excluded until it leaves the routing table', (t) => {
  const table = tableOf([]);
  const config = configOf(table);
  const line = config.split('\n').findIndex((text) => text.includes('crt-list')) + 1;
  const parts = new RejectedEntries();
  const message = `[ALERT]    (7) : config : parsing [${CONFIG_FILE}:${line}] : 'bind' : unable to load\n  SSL Context 'weak.pem': ee key too small`;
  t.true(parts.record(message, config, table));
  t.deepEqual(parts.sources, ['certificate of a.example']);
  t.deepEqual(parts.without(table).certificates, {});
  parts.forgetChanged(table);
  t.is(parts.sources.length, 1);
  parts.forgetChanged({ ...table, certificates: {} });
  t.is(parts.sources.length, 0);
});
