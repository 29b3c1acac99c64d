/** Tests the callers of the parsers in schemas/go. test/reference/oracle compares the parsers themselves with Go's. */
import test from 'ava';
import { findStoredTimeZoneError } from '../../../../migrations/readers/schemas/kinds/batch/stored-time-zone.js';
import { patchedObject } from '../../../../actors/resources/update.js';
import { parseRequestUrl } from '../../../../runtime/services/request-url.js';
import { compileExpression } from '../../../../schemas/cel/compile-expression.js';
import { timeZoneNames } from '../../../../schemas/go/time-zones.js';
import { findTimeZoneError } from '../../../../schemas/kinds/batch/time-zone.js';
import { kindByType } from '../../../../schemas/kind-registry.js';
import { parseLabelSelector } from '../../../../schemas/meta/label-selector.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { scalarChecks } from '../../../../schemas/openapi/scalars.js';

const podSpec = { containers: [{ name: 'c', image: 'x' }], restartPolicy: 'Never' };
const cronJob = (spec: object) => ({
  spec: { schedule: '* * * * *', jobTemplate: { spec: { template: { spec: podSpec } } }, ...spec },
});
const webhook = (url: string) => ({
  webhooks: [{ name: 'a.example.com', sideEffects: 'None', admissionReviewVersions: ['v1'], clientConfig: { url } }],
});
const WEBHOOKS = 'validatingwebhookconfigurations.admissionregistration.k8s.io';
const context = { nowMs: 0, uuid: () => 'u' };

const kindOf = (type: string) => kindByType(type)!;

/** The object as stored by a version that lacked the validation rule. */
function stored(type: string, fields: object): KubeObject {
  const { group, version, kind, namespaced } = kindOf(type);
  const metadata = { name: 'a', uid: 'u', resourceVersion: '1', creationTimestamp: '2020-01-01T00:00:00Z' };
  const object = {
    apiVersion: group ? `${group}/${version}` : version,
    kind,
    metadata: { ...metadata, ...(namespaced && { namespace: 'default' }) },
    ...structuredClone(fields),
  };
  kindOf(type).applyDefaults(object);
  return object;
}

const errorsOf = (type: string, fields: object): string =>
  kindOf(type)
    .validate(stored(type, fields))
    .map(({ field, message }) => `${field}: ${message}`)
    .join('\n');

function patched(type: string, previous: KubeObject, patch: object): KubeObject {
  const definition = kindOf(type);
  const about = { group: definition.group, resource: definition.plural, name: 'a' };
  const message = { patchType: 'merge', patch, target: '' } as Parameters<typeof patchedObject>[0];
  return patchedObject(message, previous, '', definition, about, context).object;
}

/** Values that released versions accepted but Kubernetes rejects. */
const tightened: readonly (readonly [type: string, fields: object, error: RegExp])[] = [
  ['cronjobs.batch', cronJob({ timeZone: 'europe/berlin' }), /unknown time zone europe\/berlin/],
  ['cronjobs.batch', cronJob({ timeZone: 'PST' }), /unknown time zone PST/],
  ['cronjobs.batch', cronJob({ schedule: '\ufeff* * * * *' }), /parsing "\\ufeff\*": invalid syntax/],
  [WEBHOOKS, webhook('https://example.com/100%'), /invalid URL escape "%"/],
  [WEBHOOKS, webhook('https://example.com\\path'), /invalid character "\\\\" in host name/],
  [WEBHOOKS, webhook('https://example.com/path\n'), /invalid control character/],
  ['pods', { spec: { ...podSpec, hostAliases: [{ ip: '::ffff:1.2.3.4' }] } }, /IPv4-mapped/],
  ['pods', { spec: { ...podSpec, dnsConfig: { nameservers: ['::1.2.3.04'] } } }, /leading 0s/],
  ['pods', { spec: { containers: [{ name: 'c', image: 'x\u0085' }] } }, /trailing whitespace/],
  ['nodes', { spec: { podCIDR: '10.0.0.1/24', podCIDRs: ['10.0.0.1/24'] } }, /bits set beyond the prefix/],
  ['ingresses.networking.k8s.io', { spec: { rules: [{ host: '010.0.0.1' }] } }, /not an IP address/],
];

test('a value that Go rejects is invalid on create, but a stored object that has it can be updated', (t) => {
  for (const [type, fields, error] of tightened) {
    t.regex(errorsOf(type, fields), error);
    const labels = { a: 'b' };
    t.deepEqual(patched(type, stored(type, fields), { metadata: { labels } }).metadata.labels, labels, String(error));
  }
});

test('an update cannot introduce a value that Go rejects, or replace one with another', (t) => {
  for (const timeZone of ['Europe/Berlin', 'europe/berlin']) {
    const previous = stored('cronjobs.batch', cronJob({ timeZone }));
    t.throws(() => patched('cronjobs.batch', previous, { spec: { timeZone: 'europe/paris' } }), {
      message: /unknown time zone europe\/paris/,
    });
  }
});

test('a value that Go accepts and JavaScript does not is valid', (t) => {
  for (const url of ['https://[fe80::1%25eth0]/a', 'https://example.com:99999', 'https://1.2.3.256', 'https://a.1']) {
    t.is(errorsOf(WEBHOOKS, webhook(url)), '');
  }
  t.is(errorsOf('cronjobs.batch', cronJob({ timeZone: 'Factory' })), '');
  t.is(scalarChecks.time('2024-01-01T1:02:03,5+24:00', ''), '2023-12-31T01:02:03Z');
  t.is(scalarChecks.microTime('2024-01-01T1:02:03,000004Z', ''), '2024-01-01T01:02:03.000004Z');
});

test('a time whose offset moves it outside the years 0 to 9999 is rejected', (t) => {
  t.throws(() => scalarChecks.time('9999-12-31T23:00:00-02:00', ''), { message: /year out of range/ });
});

test('every Node.js time zone is valid, and zones accepted by earlier versions stay usable', (t) => {
  t.deepEqual(
    Intl.supportedValuesOf('timeZone').filter((name) => !timeZoneNames().has(name)),
    [],
    'add these to schemas/go/time-zones.ts',
  );
  for (const name of ['Asia/Calcutta', 'Asia/Kolkata', 'Etc/GMT+1', 'US/Pacific'])
    t.is(findTimeZoneError(name), undefined);
  for (const name of ['europe/berlin', 'PST']) t.is(findStoredTimeZoneError(name), undefined);
  for (const name of ['+01:00', 'Local', 'Mars/Olympus', '']) t.truthy(findStoredTimeZoneError(name));
});

test('CEL parses URLs, numbers, times and time zones as Go does', (t) => {
  const noon = "timestamp('2024-01-01T12:00:00Z')";
  for (const source of [
    "url('https://%c3%a9.example/a b').getHost() == 'é.example'",
    "url('https://h/%ff b').getEscapedPath() == '/%FF%20b'",
    "url('https://h/a b') == url('HTTPS://h/a%20b')",
    "url('https://[::1]').getPort() == '' && url('https://[::1]:80').getHostname() == '::1'",
    "url('https://h?a=1&a=2&b;c=3').getQuery() == {'a': ['1', '2']}",
    "!isURL('https://[1.2.3.4]') && !isURL('https://h:1:2') && isURL('https://a<b')",
    "double('0x1p-2') == 0.25 && double('1_0') == 10.0",
    `${noon}.getHours('Local') == 12 && ${noon}.getHours('+01:00') == 13 && ${noon}.getHours('Europe/Berlin') == 13`,
    "timestamp('2024-01-01T1:00:00Z').getHours() == 1",
  ]) {
    const compiled = compileExpression(source, new Map());
    t.like('errors' in compiled ? compiled : compiled.expression.evaluate([], 1_000_000), { value: true }, source);
  }
});

test('a request URL resolves to the same host and path as in Go', (t) => {
  t.like(parseRequestUrl('https://0x7f.1:8443/a\\b?x=é'), {
    hostname: '0x7f.1',
    host: '0x7f.1:8443',
    target: '/a%5Cb?x=%C3%A9',
  });
  t.like(parseRequestUrl('https://[fe80::1%25eth0]'), {
    hostname: 'fe80::1%eth0',
    host: '[fe80::1]',
    port: 443,
    target: '/',
  });
  t.like(parseRequestUrl('http://bücher.example:'), { hostname: 'xn--bcher-kva.example', port: 80 });
  t.like(
    parseRequestUrl('https://example.com\\path\n'),
    { host: 'example.com', target: '/path' },
    'a URL stored by an earlier version',
  );
  t.throws(() => parseRequestUrl('https:example.com'), { message: /no Host/ });
});

test('only spaces, tabs and line ends separate the tokens of a label selector', (t) => {
  t.notThrows(() => parseLabelSelector('a =\tb'));
  t.throws(() => parseLabelSelector('a=\u00a0b'));
});
