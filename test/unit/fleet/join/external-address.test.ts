import test from 'ava';
import { deriveExternalAddress } from '../../../../fleet/join/external-address.js';
import { findExternalAddressProblem } from '../../../../schemas/addresses/external-address.js';

const names: Record<string, string[]> = {
  'one.test': ['203.0.113.7'],
  'two.test': ['203.0.113.7', '203.0.113.8'],
  'own.test': ['127.0.1.1'],
  'inside.test': ['172.31.0.5'],
};
const derive = (address: string, ...others: object[]) =>
  deriveExternalAddress(
    address,
    { port: 443, address: 'gone.test:443', externalAddress: '203.0.113.9' },
    others.map((endpoint) => ({ name: 'm2', address: '10.0.0.2', publicEndpoint: { port: 443, ...endpoint } })),
    async (name) => names[name] ?? [],
  ).then(({ address: derived }) => derived);

test('a public endpoint implies an external address only if it stands for one reachable address', async (t) => {
  for (const host of ['203.0.113.7', 'one.test']) t.is(await derive(`${host}:443`, {}), '203.0.113.7');
  for (const host of ['two.test', 'own.test', 'inside.test', 'none.test', '127.0.0.1'])
    t.is(await derive(`${host}:443`), undefined);
});

test("an address that another node's endpoint uses is a load balancer's", async (t) => {
  t.is(await derive('one.test:443', { address: 'one.test:8443' }), undefined);
  t.is(await derive('203.0.113.7:443', { address: 'one.test:443' }), undefined);
});

test('an external address is one IPv4 address that other machines can reach', (t) => {
  for (const text of ['203.0.113.7', '10.0.0.1', '223.1.1.1', '23.1.1.1'])
    t.is(findExternalAddressProblem(text), undefined);
  const wrong = ['', 'hub.test', '2001:db8::1', '::ffff:1.2.3.4', '1.2.3.4,1.2.3.5', '1.2.3.4:443', '01.2.3.4'];
  for (const text of [...wrong, '0.0.0.0', '127.0.0.1', '169.254.1.1', '224.0.0.1', '255.255.255.255'])
    t.truthy(findExternalAddressProblem(text), text);
});

test('a name that no longer resolves keeps its address', async (t) => {
  t.is(await derive('gone.test:8443'), '203.0.113.9');
  t.is(await derive('gone.test:443', { address: 'gone.test:443' }), undefined);
  t.is(await derive('one.test:443', { address: 'none.test:443', externalAddress: '203.0.113.7' }), undefined);
});
