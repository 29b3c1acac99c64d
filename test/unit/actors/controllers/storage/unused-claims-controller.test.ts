import test from 'ava';
import { UnusedClaimsController } from '../../../../../actors/controllers/storage/unused-claims-controller.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

const CLAIMS = 'persistentvolumeclaims';
const metadata = { name: 'data', namespace: 'default' };

const aPod = (phase: string) => ({
  metadata: { name: 'db', namespace: 'default' },
  spec: { containers: [], volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
  status: { phase },
});

test('a bound claim is Unused since its last pod terminated, and keeps its other conditions', async (t) => {
  const [stage, controller] = [new Stage(), new UnusedClaimsController()];
  await stage.start(controller);
  const conditionsAfter = async (type: string, object: object) => {
    await stage.clock.advance(1_000);
    stage.store.put(type, object);
    await stage.run(controller);
    const { conditions = [] } = stage.get(CLAIMS, 'default', 'data').status;
    return conditions.map(
      (one: Record<string, string>) => `${one['type']} ${one['status']} ${one['lastTransitionTime']}`,
    );
  };
  t.deepEqual(await conditionsAfter(CLAIMS, { metadata, status: { phase: 'Pending' } }), []);
  const conditions = [{ type: 'Resizing', status: 'True', lastTransitionTime: 'then' }];
  t.deepEqual(await conditionsAfter(CLAIMS, { metadata, status: { phase: 'Bound', conditions } }), [
    'Resizing True then',
    'Unused True 2026-06-01T00:00:02Z',
  ]);
  t.is((await conditionsAfter('pods', aPod('Pending')))[1], 'Unused False 2026-06-01T00:00:03Z');
  t.is((await conditionsAfter('pods', aPod('Running')))[1], 'Unused False 2026-06-01T00:00:03Z');
  t.is((await conditionsAfter('pods', aPod('Succeeded')))[1], 'Unused True 2026-06-01T00:00:05Z');
});
