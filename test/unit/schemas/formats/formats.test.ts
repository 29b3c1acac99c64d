import test from 'ava';
import { formatRuleOf, isKnownFormat } from '../../../../schemas/formats/formats.js';

/** Valid and invalid examples of each format. */
const formats: Readonly<Record<string, readonly [good: readonly string[], bad: readonly string[]]>> = {
  'date-time': [
    ['2024-02-29T23:59:59Z', '2024-01-01t00:00:00.123+02:00'],
    ['2023-02-29T00:00:00Z', '2024-01-01', '2024-01-01T24:00:00Z', '2024-01-01T00:00:00'],
  ],
  date: [['2024-02-29'], ['2023-02-29', '2024-13-01', '2024-1-1', '2024-01-00']],
  duration: [
    ['1h30m', '-1.5s', '0', '2 days', '5 WEEKS'],
    ['', '5', 'day', '1.5'],
  ],
  uri: [
    ['https://example.com/a?b#c', '/a/path', 'mailto:a', 'http://[::1]:80/', '*'],
    ['example.com', '', 'a b', 'http://a b/', '/%zz', 'http://a:b/'],
  ],
  email: [
    ['a@b', 'Bob Smith <bob@example.com>', '"a b"@c.d'],
    ['a', '@b', 'a..b@c', 'a b@c'],
  ],
  hostname: [
    ['example.com', 'a', 'xn--a.example'],
    ['-a', 'a_b', 'a..b', `${'a'.repeat(64)}.com`],
  ],
  ipv4: [
    ['10.0.0.1', '010.0.0.1', '::ffff:10.0.0.1'],
    ['10.0.0', '::1', '256.0.0.1'],
  ],
  ipv6: [
    ['::1', 'fe80::1'],
    ['10.0.0.1', ':::', 'g::'],
  ],
  cidr: [
    ['10.0.0.0/8', 'fe80::/10'],
    ['10.0.0.0', '10.0.0.0/33'],
  ],
  mac: [
    ['01:23:45:67:89:ab', '0123.4567.89AB', '01-23-45-67-89-ab-cd-ef'],
    ['01:23:45:67:89', '01:23:45:67:89-ab'],
  ],
  uuid4: [
    ['f81d4fae-7dec-41d0-a765-00a0c91e6bf6', 'F81D4FAE7DEC41D0A76500A0C91E6BF6'],
    ['f81d4fae-7dec-11d0-a765-00a0c91e6bf6'],
  ],
  isbn: [
    ['0321751043', '978-0321751041'],
    ['0321751044', '978-0321751042'],
  ],
  creditcard: [['4111 1111 1111 1111'], ['4111 1111 1111 1112']],
  byte: [['YQ=='], ['', 'YQ=', 'Y Q=']],
  rgbcolor: [['rgb(1, 2,255)'], ['rgb(1,2)', 'rgb(1,2,256)']],
  'k8s-short-name': [['a-b'], ['A', 'a.b', '-a']],
  'k8s-long-name': [['a-b.c'], ['a..b']],
};

test('string formats accept and reject the same values as in Kubernetes', (t) => {
  for (const [name, [good, bad]] of Object.entries(formats)) {
    const isValidFormat = formatRuleOf(name)!;
    t.deepEqual([good.filter((text) => !isValidFormat(text)), bad.filter(isValidFormat)], [[], []], name);
  }
});

test('a format is recognized only for its own type', (t) => {
  t.true(isKnownFormat('integer', 'int32'));
  t.false(isKnownFormat('string', 'int32'));
  t.false(isKnownFormat('object', 'date'));
  t.is(formatRuleOf('constructor'), undefined);
});

test('format checks stay fast on long pathological strings', (t) => {
  const texts = ['1', 'a', ' ', 'a.', '-', '"', '1 '].map((part) => part.repeat(200_000));
  const start = process.cpuUsage().user;
  for (const name of Object.keys(formats)) for (const text of texts) formatRuleOf(name)!(text);
  t.true(process.cpuUsage().user - start < 2_000_000);
});
