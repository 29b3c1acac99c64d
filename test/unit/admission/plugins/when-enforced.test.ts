import test from 'ava';
import { ObjectLookup } from '../../../../runtime/writes/object-lookup.js';
import type { AdmissionPlugin } from '../../../../runtime/writes/admission-plugin.js';
import { whenEnforced } from '../../../../admission/plugins/when-enforced.js';
import { bootstrapObjects } from '../../../../schemas/kinds/core/bootstrap-objects.js';
import { FakeCache } from '../../../harness/stage/gateway-fakes.js';

const founded = bootstrapObjects({
  caCertificatePem: '',
  apiHost: 'localhost',
  apiPort: 6443,
  serviceAddress: '10.96.0.1',
}).find(({ metadata }) => metadata.name === 'kube-system')!;
const old = { ...founded, metadata: { ...founded.metadata, annotations: {} } };

function wrapped(kubeSystem: object) {
  const cache = new FakeCache();
  cache.put(kubeSystem as any);
  const acts: string[] = [];
  const plugIn: AdmissionPlugin = {
    name: 'Limits',
    handles: () => true,
    change: () => void acts.push('change'),
    check: () => void acts.push('check'),
    reserve: () => ({
      acquire: async () => void acts.push('take'),
      settle: async () => void acts.push('settle'),
    }),
  };
  const caches = { loaded: () => cache, of: async () => cache } as any;
  return { acts, plugIn: whenEnforced(new ObjectLookup(caches), plugIn) };
}

async function written(plugIn: AdmissionPlugin): Promise<void> {
  await plugIn.change!({} as any, 1);
  await plugIn.check!({} as any);
  const hold = plugIn.reserve!({} as any, {} as any);
  await hold.acquire();
  await hold.settle(undefined);
}

test('in a cluster created with enforcement, the plugin runs in every admission phase', async (t) => {
  const { acts, plugIn } = wrapped(founded);
  await written(plugIn);
  t.deepEqual(acts, ['change', 'check', 'take', 'settle']);
});

test('in a cluster created without enforcement, the plugin neither runs nor settles a reservation', async (t) => {
  const { acts, plugIn } = wrapped(old);
  await written(plugIn);
  t.deepEqual(acts, []);
});
