/**
 * Kills the StatefulSet or DaemonSet controller at each of its writes, and checks that its successor finishes the work
 * without repeating any.
 */
import test, { type ExecutionContext } from 'ava';
import { daemonSetWorkload } from '../../../../../actors/controllers/workloads/daemon-set/daemon-set-workload.js';
import { statefulSetWorkload } from '../../../../../actors/controllers/workloads/stateful-set/stateful-set-workload.js';
import { WorkloadController } from '../../../../../actors/controllers/workloads/workload-controller.js';
import type { Controller } from '../../../../../runtime/reconcile/controller.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

const aTemplate = (image: string) => ({
  metadata: { labels: { app: 'db' } },
  spec: { containers: [{ name: 'c', image }] },
});
const aSet = (kind: string, image: string, more: object = {}) => ({
  apiVersion: 'apps/v1',
  kind,
  spec: { selector: { matchLabels: { app: 'db' } }, template: aTemplate(image), ...more },
});
const claims = { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: { accessModes: ['ReadWriteOnce'] } }] };

interface Life {
  readonly type: string;
  readonly controller: () => Controller;
  /** The successive desired states of the workload. */
  readonly wishes: readonly any[];
}

const lives: readonly Life[] = [
  {
    type: 'statefulsets.apps',
    controller: () => new WorkloadController(statefulSetWorkload),
    wishes: [
      aSet('StatefulSet', 'one', { replicas: 2, ...claims }),
      aSet('StatefulSet', 'two', { replicas: 2, ...claims }),
      aSet('StatefulSet', 'one', { replicas: 1, ...claims }),
    ],
  },
  {
    type: 'daemonsets.apps',
    controller: () => new WorkloadController(daemonSetWorkload),
    wishes: [aSet('DaemonSet', 'one'), aSet('DaemonSet', 'two'), aSet('DaemonSet', 'one')],
  },
];

/** Simulates a node that starts every pod at once and removes it once it is deleted. */
function runPods(stage: Stage): void {
  const conditions = [{ type: 'Ready', status: 'True', lastTransitionTime: '2026-01-01T00:00:00Z' }];
  for (const pod of stage.list('pods')) {
    if (pod.metadata.deletionTimestamp) stage.store.remove('pods', `default/${pod.metadata.name}`);
    else if (!pod.status) stage.store.put('pods', { ...pod, status: { phase: 'Running', conditions } });
  }
}

/** Returns the writes that succeeded. The first controller is killed at write number `killedAt`. */
async function lived(
  { type, controller, wishes }: Life,
  killedAt: number,
): Promise<{ stage: Stage; written: string[] }> {
  const stage = new Stage();
  for (const name of ['n1', 'n2'])
    stage.store.put('nodes', { apiVersion: 'v1', kind: 'Node', metadata: { name, labels: {} }, spec: {} });
  const written: string[] = [];
  let isKilled = false;
  stage.client.refuse = (call, of) => {
    isKilled ||= written.length === killedAt;
    if (isKilled) throw new Error('killed');
    written.push(`${call} ${of}`);
  };
  let running = controller();
  await stage.start(running);
  for (const [i, wish] of wishes.entries()) {
    const { status } = stage.get(type, 'default', 'db') ?? {};
    stage.store.put(type, { ...wish, metadata: { name: 'db', namespace: 'default', generation: i + 1 }, status });
    for (let before = -1; before !== stage.store.revision;) {
      before = stage.store.revision;
      await stage.run(running);
      if (isKilled) {
        [isKilled, killedAt, before] = [false, -1, -1];
        running = controller();
        await stage.start(running);
      }
      runPods(stage);
    }
  }
  return { stage, written };
}

const countsOf = (written: readonly string[]) =>
  Object.fromEntries([...Map.groupBy(written, (write) => write)].map(([write, all]) => [write, all.length]));

/** Ignores status writes, whose number varies because each reconcile reports what it observed. */
const deeds = (written: readonly string[]) =>
  countsOf(written.filter((write) => !write.startsWith('replace/status')).toSorted());

for (const life of lives)
  test(`no write is repeated or skipped, whenever the controller is killed: ${life.type}`, async (t: ExecutionContext) => {
    const calm = await lived(life, -1);
    t.true(calm.written.length > 10);
    const { status } = calm.stage.get(life.type, 'default', 'db');
    for (const killedAt of calm.written.keys()) {
      const { stage, written } = await lived(life, killedAt);
      t.deepEqual(deeds(written), deeds(calm.written), `killed at ${killedAt}: ${calm.written[killedAt]}`);
      t.deepEqual(stage.get(life.type, 'default', 'db').status, status);
    }
  });
