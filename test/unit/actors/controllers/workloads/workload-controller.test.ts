import test from 'ava';
import { podsView } from '../../../../../actors/controllers/pod-view.js';
import type { Gather, Step, Workload } from '../../../../../actors/controllers/workloads/workload.js';
import { WorkloadController } from '../../../../../actors/controllers/workloads/workload-controller.js';
import { workloadsView } from '../../../../../actors/controllers/workloads/workload-view.js';
import { ForbiddenError } from '../../../../../schemas/errors.js';
import type { KubeObject } from '../../../../../schemas/meta/object.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

const aSet = { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'web', namespace: 'default' } };
const selector = { matchLabels: { app: 'web' } };
const template = { metadata: { labels: { app: 'web' } } };
const aClaim = {
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: 'data-web-0', namespace: 'default' },
};

/** Starts a workload that maintains one pod with a fixed name, created after its PVC. */
async function start(gather: Gather<KubeObject, object> = () => ({}), stored?: KubeObject) {
  const stage = new Stage();
  if (stored) stage.store.put('statefulsets.apps', stored);
  const claims = 'persistentvolumeclaims';
  const workload: Workload<KubeObject> = {
    name: 'statefulset-controller',
    owners: workloadsView('statefulsets.apps', 'StatefulSet'),
    pods: podsView,
    isUntouched: ({ status }) => status === undefined,
    open: async () => gather,
    decide({ pods }) {
      const steps: Step[] = [
        { write: [{ type: claims, create: aClaim }] },
        { create: [{ template, name: 'web-0', distinguisher: '0', claims: { data: 'data-web-0' } }] },
      ];
      return {
        steps: pods.length > 0 ? [] : steps,
        status: (failure) => ({ replicas: pods.length, ...(failure && { why: failure.message }) }),
      };
    },
  };
  const controller = new WorkloadController(workload);
  await stage.start(controller);
  stage.store.put('statefulsets.apps', { ...aSet, spec: { selector } });
  const status = () => stage.get('statefulsets.apps', 'default', 'web').status;
  return { stage, status, run: () => stage.run(controller) };
}

test('steps run in order, and a pod can have a fixed name', async (t) => {
  const { stage, status, run } = await start();
  await run();
  const creations = stage.client.calls.filter((call) => call.startsWith('create'));
  t.deepEqual(creations, ['create persistentvolumeclaims default/data-web-0', 'create pods default/web-0']);
  t.deepEqual(status(), { replicas: 1 });
});

test('a failed step skips later steps, is reported in the status and causes a retry', async (t) => {
  const { stage, status, run } = await start();
  const refusal = new ForbiddenError({ group: '', resource: 'persistentvolumeclaims', name: 'data-web-0' }, 'no');
  stage.client.refuse = (call) => {
    if (call === 'create') throw refusal;
  };
  await run();
  t.is(stage.errors[0], refusal);
  t.false(stage.client.calls.some((call) => call.startsWith('create pods')));
  t.deepEqual(status(), { replicas: 0, why: refusal.message });
});

test('if gathering needs a write first, the owner is reconciled again with the new state', async (t) => {
  let looks = 0;
  const { stage, run } = await start(() => (++looks === 1 ? undefined : {}));
  await run();
  t.true(looks > 1);
  t.is(stage.list('pods').length, 1);
});

test('owners that an earlier version stored but never reconciled are logged', async (t) => {
  const { stage } = await start(undefined, { ...aSet, spec: { selector } } as never);
  t.deepEqual(
    stage.logged.map(({ count, first }) => [count, first]),
    [[1, ['default/web']]],
  );
});
