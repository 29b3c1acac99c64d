import test from 'ava';
import { parseIpRange } from '../../../../schemas/go/ip-address.js';
import { apiServiceOf, freeServiceRange, parseServiceRanges } from '../../../../schemas/addresses/service-ranges.js';

const FIRST = '10.96.0.0/12';

test('the Service CIDR flag takes an IPv4 range and an optional IPv6 range', (t) => {
  t.deepEqual(parseServiceRanges(`${FIRST}, fd00:10:96::5/112`), { range: FIRST, range6: 'fd00:10:96::/112' });
  t.deepEqual(parseServiceRanges('172.28.3.1/16'), { range: '172.28.0.0/16' });
  for (const [text, why] of [
    ['', /"" is not a CIDR/],
    ['fd00::/112', /first range must be IPv4/],
    [`${FIRST},10.0.0.0/24`, /only one IPv6 range/],
    [`${FIRST},fd00::/112,fd01::/112`, /only one IPv6 range/],
    [`${FIRST},fd00::/32`, /between \/64 and \/120/],
    ['10.0.0.0/8', /between \/12 and \/24/],
    ['10.0.0.0/29', /between \/12 and \/24/],
    ['10.210.0.0/16', /overlaps the pod range 10\.208\.0\.0\/12/],
    ['127.1.0.0/16', /cannot be routed/],
  ] as const) {
    const said = parseServiceRanges(text);
    t.regex(typeof said === 'string' ? said : '', why);
  }
});

test('the default Service CIDR is chosen unless it overlaps an existing network', (t) => {
  const freeBeside = (...networks: string[]) => freeServiceRange(networks.map((text) => parseIpRange(text)!));
  t.is(freeBeside('192.168.1.0/24', '10.95.0.0/16', '10.112.0.0/24'), FIRST);
  t.is(freeBeside('10.111.255.255/32'), '10.112.0.0/12');
  t.is(freeBeside('10.0.0.0/8'), '198.18.0.0/16');
  t.is(freeBeside('10.0.0.0/8', '198.18.0.0/15'), undefined);
});

test('the kubernetes Service gets the first address of the range', (t) =>
  t.deepEqual(apiServiceOf('172.28.0.0/16'), { host: '172.28.0.1', port: 443 }));
