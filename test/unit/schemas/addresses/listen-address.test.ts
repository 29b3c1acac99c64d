import test from 'ava';
import { advertisedHostOf, isWildcardHost, localHostOf } from '../../../../schemas/addresses/listen-address.js';

test('every spelling of a wildcard host is replaced by an address that can be dialled', (t) => {
  for (const host of ['', '0', '0.0.0.0', '::ffff:0.0.0.0']) t.is(localHostOf(host), '127.0.0.1', host);
  for (const host of ['::', '::0', '0:0:0:0:0:0:0:0']) t.is(localHostOf(host), '::1', host);
  t.is(advertisedHostOf('::', '192.0.2.7'), '192.0.2.7');
  t.is(advertisedHostOf('0.0.0.0', undefined), '127.0.0.1');
  for (const host of ['10.0.0.0', '::1', 'localhost', '0.example.com']) t.false(isWildcardHost(host), host);
});
