import test from 'ava';
import { parseIp } from '../../../../schemas/go/ip-address.js';
import { PairedAddresses } from '../../../../networking/services/paired-addresses.js';

test('a paired IPv6 address ends in the IPv4 address, and has a different prefix per cluster', (t) => {
  const paired = new PairedAddresses('a');
  const address = paired.of('10.200.1.5');
  t.regex(address, /^fd[0-9a-f]{2}:[0-9a-f]{1,4}:[0-9a-f]{1,4}::ac8:105$/);
  t.is(parseIp(address)!.value & 0xffffffffn, parseIp('10.200.1.5')!.value);
  t.is(paired.ofRange('10.200.1.0/24'), `${address.replace('105', '100')}/120`);
  t.not(new PairedAddresses('b').of('10.200.1.5'), address);
  t.is(new PairedAddresses('b', paired.ofRange('10.200.7.0/24')).of('10.200.1.5'), address);
});
