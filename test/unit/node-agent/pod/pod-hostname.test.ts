import test from 'ava';
import { kernelNameOf, nameAndDomainOf } from '../../../../node-agent/pod/pod-hostname.js';
import type { Pod } from '../../../../schemas/meta/object.js';

const aPod = (spec: object, name = 'web-0') => ({ metadata: { name, namespace: 'shop' }, spec }) as unknown as Pod;
const long = 'a'.repeat(62);

for (const [what, spec, expected] of [
  ['the pod name by default', {}, 'web-0'],
  ['spec.hostname if that is set', { hostname: 'db', subdomain: 'sql' }, 'db'],
  ['the FQDN with setHostnameAsFQDN', { subdomain: 'sql', setHostnameAsFQDN: true }, 'web-0.sql.shop.svc.c.l'],
  ['the pod name with setHostnameAsFQDN but no subdomain', { setHostnameAsFQDN: true }, 'web-0'],
  [
    'hostnameOverride, which takes precedence',
    { hostnameOverride: 'a.b', subdomain: 'sql', setHostnameAsFQDN: true },
    'a.b',
  ],
  ['truncated to the Linux limit', { hostnameOverride: `${long}-b` }, long],
] as const)
  test(`the hostname of a pod is ${what}`, (t) => t.is(kernelNameOf(aPod(spec), 'c.l'), expected));

test('an FQDN that is too long for the kernel is rejected, not truncated', (t) => {
  const pod = aPod({ subdomain: 'sql', setHostnameAsFQDN: true }, long);
  t.is(nameAndDomainOf(pod, 'c.l').hostname, long);
  t.throws(() => kernelNameOf(pod, 'c.l'), {
    message: /is too long \(64 characters is the max, 79 characters requested\)$/,
  });
});
