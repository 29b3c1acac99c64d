import test from 'ava';
import { CustomCleanupController } from '../../../../../actors/controllers/custom-types/custom-cleanup-controller.js';
import { aDefinition, aWidget } from '../../../schemas/custom/a-definition.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

const DEFINITIONS = 'customresourcedefinitions.apiextensions.k8s.io';
const TYPE = 'widgets.example.com';

test('a deleted CRD blocks creates once, and is rechecked with backoff while a finalizer holds an object', async (t) => {
  const stage = new Stage();
  const closed: string[] = [];
  const controller = new CustomCleanupController({
    close: async (type, uid) => void closed.push(`${type} ${uid}`),
    sweep: async () => {},
  });
  await stage.start(controller);
  const widget = aWidget();
  stage.store.put(TYPE, { ...widget, metadata: { ...widget.metadata, finalizers: ['a.io/b'] } });
  const finalizers = ['customresourcecleanup.apiextensions.k8s.io'];
  stage.store.put(DEFINITIONS, {
    ...aDefinition({}),
    metadata: { name: TYPE, deletionTimestamp: '2026-06-01T00:00:00Z', finalizers },
    status: { conditions: [{ type: 'Established', status: 'True' }] },
  });
  const waits: unknown[] = [];
  for (let looks = 0; looks < 10; looks++) {
    stage.queue.add(TYPE);
    await stage.run(controller);
    waits.push(stage.outcomes.at(-1));
    stage.clock.jump(60_000);
  }
  t.deepEqual(closed, [`${TYPE} definition/uid-${TYPE}`]);
  t.deepEqual(waits[0], { kind: 'again', afterMs: 250 });
  t.deepEqual(waits[1], { kind: 'again', afterMs: 6_000 });
  t.deepEqual(waits[9], { kind: 'again', afterMs: 30_000 });
  stage.store.remove(TYPE, 'default/w');
  stage.queue.add(TYPE);
  await stage.run(controller);
  t.is(stage.get(DEFINITIONS, undefined, TYPE), undefined);
});
