import test from 'ava';
import {
  canonicalCidr,
  canonicalIp,
  cidrWarnings,
  endpointIp,
  looseCidr,
  looseIp,
} from '../../../../../schemas/kinds/networking/ip-rules.js';
import { ipRangeText, ipText, parseIp, parseIpRange } from '../../../../../schemas/go/ip-address.js';

test('every spelling of an IP address has one canonical form, and malformed ones are rejected', (t) => {
  const texts = {
    '10.96.0.1': '10.96.0.1',
    '010.000.0.01': '10.0.0.1',
    '::': '::',
    '::1': '::1',
    '2001:DB8:0:0:1:0:0:1': '2001:db8::1:0:0:1',
    'fe80:0:0:0:0:0:0:0abc': 'fe80::abc',
    '1:0:2:3:4:5:6:7': '1:0:2:3:4:5:6:7',
    '::ffff:1.2.3.4': '1.2.3.4',
    '64:ff9b::1.2.3.4': '64:ff9b::102:304',
  };
  for (const [text, canonical] of Object.entries(texts)) t.is(ipText(parseIp(text)!), canonical, text);
  for (const text of [
    '',
    '1.2.3',
    '1.2.3.256',
    '1.2.3.4.5',
    ':1',
    '1::2::3',
    '1:2:3:4:5:6:7::8',
    '1.2.3.4::',
    'x',
    '1:2',
  ])
    t.is(parseIp(text), undefined, text);
});

test('a CIDR is normalized to its prefix, and malformed ones are rejected', (t) => {
  t.is(ipRangeText(parseIpRange('10.97.3.4/12')!), '10.96.0.0/12');
  t.is(ipRangeText(parseIpRange('fd00::1/64')!), 'fd00::/64');
  for (const text of ['10.0.0.0', '10.0.0.0/33', '10.0.0.0/x', '::/129', '10.0.0.0/8/8'])
    t.is(parseIpRange(text), undefined, text);
});

test('IP addresses and CIDRs are validated with the Kubernetes messages', (t) => {
  t.deepEqual(looseIp('2001:DB8::1'), []);
  t.deepEqual(canonicalIp('2001:DB8::1'), ['must be in canonical form ("2001:db8::1")']);
  t.deepEqual(looseIp('::ffff:1.2.3.4'), ['must not be an IPv4-mapped IPv6 address']);
  t.deepEqual(looseCidr('10.0.0.1/8'), ['must not have bits set beyond the prefix length']);
  t.deepEqual(looseCidr('10.0.0.0/08'), ['must not have leading 0s in IP or prefix length']);
  t.deepEqual(canonicalCidr('FD00::/64'), ['must be in canonical form ("fd00::/64")']);
  t.deepEqual(endpointIp('169.254.1.1'), ['may not be in the link-local range (169.254.0.0/16, fe80::/10)']);
  t.deepEqual(endpointIp('ff02::1'), ['may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)']);
  t.deepEqual(endpointIp('10.0.0.1'), []);
  t.deepEqual(cidrWarnings('p', 'FD00::/64'), [
    'p: IPv6 CIDR value "FD00::/64" should be in RFC 5952 canonical format ("fd00::/64")',
  ]);
});
