import test from 'ava';
import { recordSkippedItems } from '../../../harness/stage/skipped-items.js';
import type { NamedService } from '../../../../node-agent/dns/cluster-records.js';
import { Resolver } from '../../../../node-agent/dns/resolver.js';

function ask(service: Partial<NamedService>, type: number): Promise<Buffer | undefined> {
  const named = { namespace: 'a', name: 'web', addresses: [], ports: [], endpoints: [], ...service };
  const resolver = new Resolver({
    zone: { domain: 'cluster.local', addresses: [] },
    records: { service: () => named, hasNamespace: () => true, withAddress: () => [], serial: 1 },
    forwarder: { forward: async () => 'nobody' },
  });
  const header = Buffer.from('000101000001000000000000', 'hex');
  return resolver.reply(
    Buffer.concat([header, Buffer.from('\x03web\x01a\x03svc\x07cluster\x05local'), Buffer.of(0, 0, type, 0, 1)]),
    false,
  );
}

const [CNAME, SRV] = [5, 33];

test.serial('a record that cannot be encoded gets SERVFAIL', async (t) => {
  const skipped = recordSkippedItems(t);
  const reply = await ask(
    { endpoints: [{ address: '10.0.0.1', ports: [{ name: '', protocol: 'TCP', port: 70_000 }] }] },
    SRV,
  );
  t.deepEqual([reply![3]! & 15, [...skipped]], [2, ['dns: web.a.svc.cluster.local']]);
  t.truthy(await ask({ externalName: `${'x'.repeat(200)}.example` }, CNAME));
});

test('millions of pairs of endpoint and port get a truncated answer', async (t) => {
  const ports = Array.from({ length: 10_000 }, (_, i) => ({ name: `p${i}`, protocol: 'TCP', port: i + 1 }));
  const endpoints = Array.from({ length: 250 }, (_, i) => ({ address: `10.0.0.${i}`, ports }));
  t.is((await ask({ endpoints }, SRV))![2]! & 2, 2);
});
