import test from 'ava';
import {
  freeRange,
  overlappedRanges,
  mustAvoidNetwork,
  networksIn,
  type PodRanges,
  parsePodRanges,
  spanOf,
} from '../../../../schemas/addresses/pod-ranges.js';

const ranges = (cidr?: string, bits?: number) => parsePodRanges(cidr, bits) as PodRanges;
const taken = (...texts: string[]) => texts.map((text) => spanOf(text)!);

for (const [why, of, used, start, free] of [
  ['the first one if none is allocated', ranges('10.0.0.0/22'), [], 0, '10.0.0.0/24'],
  ['the next one after an allocated range', ranges('10.0.0.0/22'), ['10.0.0.0/24'], 0, '10.0.1.0/24'],
  ['skips partly overlapped ranges', ranges('10.0.0.0/22'), ['10.0.0.77/32', '10.0.1.0/25'], 0, '10.0.2.0/24'],
  ['wraps around after the last one', ranges('10.0.0.0/22'), ['10.0.3.0/24'], 3, '10.0.0.0/24'],
  ['none if all are allocated', ranges('10.0.0.0/23'), ['10.0.0.0/24', '10.0.1.0/24'], 0, undefined],
  ['with the requested mask size', ranges('10.0.0.0/16', 26), ['10.0.0.0/26'], 0, '10.0.0.64/26'],
  ['none if a host network covers the default ranges', ranges(), ['10.0.0.0/8'], 0, undefined],
  ['from addresses above 2^31', ranges('192.168.0.0/16'), ['192.168.0.0/17'], 0, '192.168.128.0/24'],
] as const)
  test(`pod CIDR allocation: ${why}`, (t) => {
    t.is(freeRange(of, new Set(overlappedRanges(of, taken(...used))), start)?.text, free);
  });

for (const [cidr, bits, words] of [
  ['10.0.0.0', undefined, /--cluster-cidr "10.0.0.0" is not an IPv4 CIDR/],
  ['fd00::/64', undefined, /is not an IPv4 CIDR/],
  ['10.0.0.0/16', 12, /--node-cidr-mask-size 12 .* between 16 and 28/],
  ['10.0.0.0/8', 28, /between 8 and 24/],
  ['10.0.0.0/25', undefined, /--node-cidr-mask-size 24 .* between 25 and 28/],
  ['10.0.0.0/16', Number.NaN, /NaN/],
] as const)
  test(`--cluster-cidr ${cidr} with node mask size ${bits} is rejected with an explanation`, (t) => {
    const refusal = parsePodRanges(cidr, bits);
    t.regex(typeof refusal === 'string' ? refusal : '', words);
  });

test('invalid and IPv6 entries in the networks annotation are ignored', (t) => {
  t.deepEqual(networksIn('10.0.0.0/31,nonsense,fd00::/8'), [{ first: 167_772_160, last: 167_772_161 }]);
  t.deepEqual(networksIn(undefined), []);
});

for (const [network, cidr, isInWay] of [
  ['10.0.0.0/8', undefined, true],
  ['10.0.0.0/8', '10.1.0.0/16', false],
  ['10.1.0.0/17', '10.1.0.0/16', true],
] as const)
  test(`pod CIDRs ${isInWay ? 'avoid' : 'may overlap'} ${network} when --cluster-cidr is ${cidr ?? 'unset'}`, (t) => {
    t.is(mustAvoidNetwork(spanOf(network)!, ranges(cidr)), isInWay);
  });
