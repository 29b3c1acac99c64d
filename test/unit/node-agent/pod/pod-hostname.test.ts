import test from 'ava';
import { kernelNameOf, nameAndDomainOf } from '../../../../node-agent/pod/pod-hostname.js';
import type { Pod } from '../../../../schemas/meta/object.js';

const aPod = (spec: object, name = 'web-0') => ({ metadata: { name, namespace: 'shop' }, spec }) as unknown as Pod;
const long = 'a'.repeat(62);

for (const [what, spec, expected] of [
  ['its own name', {}, 'web-0'],
  ['the name that it asks for', { hostname: 'db', subdomain: 'sql' }, 'db'],
  ['its name in full, where it wants that', { subdomain: 'sql', setHostnameAsFQDN: true }, 'web-0.sql.shop.svc.c.l'],
  ['its own name where it is in no domain', { setHostnameAsFQDN: true }, 'web-0'],
  ['a name that overrides all', { hostnameOverride: 'a.b', subdomain: 'sql', setHostnameAsFQDN: true }, 'a.b'],
  ['no more of a name than Linux takes', { hostnameOverride: `${long}-b` }, long],
] as const)
  test(`a pod's machine is called by ${what}`, (t) => t.is(kernelNameOf(aPod(spec), 'c.l'), expected));

test('a name in full that the kernel has no room for is refused, not cut', (t) => {
  const pod = aPod({ subdomain: 'sql', setHostnameAsFQDN: true }, long);
  t.is(nameAndDomainOf(pod, 'c.l').hostname, long);
  t.throws(() => kernelNameOf(pod, 'c.l'), {
    message: /is too long \(64 characters is the max, 79 characters requested\)$/,
  });
});
