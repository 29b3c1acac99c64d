/** The problems that Events reveal or date. */
import test, { type ExecutionContext } from 'ava';
import { findInContainer } from '../../../../../features/problems/finder/container-findings.js';
import { findInPod } from '../../../../../features/problems/finder/pod-findings.js';
import { ProblemFinder } from '../../../../../features/problems/finder/problem-finder.js';
import { ProblemScope } from '../../../../../features/problems/finder/problem-scope.js';
import { KindCatalog } from '../../../../../runtime/kinds/kind-catalog.js';
import { formatMicroTime, formatTime } from '../../../../../schemas/meta/time.js';
import { startStage } from '../../../../harness/stage/stage.js';

async function aCluster(t: ExecutionContext) {
  const { controlPlane, clock, container } = await startStage();
  t.teardown(() => controlPlane.stop());
  const [{ caches }, kinds, nowMs] = [controlPlane, container.resolve(KindCatalog), clock.now()];
  const ago = (minutes: number) => formatTime(nowMs - minutes * 60_000);
  const metadata = { namespace: 'default', name: 'shop' };
  await controlPlane.ensure([{ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'troupe-extensions' } }]);
  await controlPlane.ensure([
    { apiVersion: 'v1', kind: 'ConfigMap', metadata },
    {
      apiVersion: 'coordination.k8s.io/v1',
      kind: 'Lease',
      metadata: { namespace: 'troupe-extensions', name: 'sites' },
      spec: { acquireTime: formatMicroTime(nowMs - 20 * 60_000) },
    },
  ]);
  const scope = () => new ProblemScope(caches, kinds, { mayList: async () => true });
  const entry = (await scope().list('configmaps')).find(({ name }) => name === 'shop')!;
  const record = (reason: string, first: number, last: number, message = 'no quota') =>
    controlPlane.ensure([
      {
        apiVersion: 'v1',
        kind: 'Event',
        metadata: { ...metadata, name: `event-${first}-${last}` },
        involvedObject: { apiVersion: 'v1', kind: 'ConfigMap', ...metadata, uid: entry.uid },
        source: { component: 'sites' },
        reason,
        message,
        count: first - last + 1,
        firstTimestamp: ago(first),
        lastTimestamp: ago(last),
      },
    ]);
  const find = async (forbidden?: string) => {
    const finder = new ProblemFinder({ caches, kinds, clock });
    const { problems } = await finder.find({ mayList: async ({ type }) => type !== forbidden });
    return problems.map(({ problem }) => problem);
  };
  return { ago, scope, entry, record, find };
}

test('an object is a problem while its current operator keeps failing, for users who may list it', async (t) => {
  const { ago, record, find } = await aCluster(t);
  await record('ReconcileFailed', 30, 25);
  t.deepEqual(await find(), [], 'the operator has restarted since');
  await record('ReconcileFailed', 10, 10);
  t.deepEqual(await find(), [], 'one failure');
  await record('ReconcileFailed', 10, 9);
  const cause = 'The operator sites keeps failing to reconcile it: no quota.';
  t.like(await find(), [{ reason: 'OperatorFailing', owner: { name: 'shop' }, since: ago(10), cause }]);
  for (const type of ['configmaps', 'events']) t.deepEqual(await find(type), []);
  await record('ReconcileRecovered', 9, 9);
  t.deepEqual(await find(), []);
});

test('a crash loop begins with its first back-off, across agents, but not with an earlier loop', async (t) => {
  const { ago, scope, entry, record } = await aCluster(t);
  const terminated = { exitCode: 1, startedAt: ago(1), finishedAt: ago(1) };
  const status = { name: 'app', restartCount: 7, state: { terminated } };
  const [finding] = findInContainer({ ...entry.object, spec: {} } as never, { name: 'app' }, status as never);
  const backOff = (first: number, last: number, name = 'app') =>
    record('BackOff', first, last, `Back-off restarting failed container ${name} in pod shop`);
  await Promise.all([backOff(55, 50), backOff(12, 8), backOff(6, 2), backOff(30, 1, 'app-2')]);
  t.is(formatTime(await scope().startOf(entry, finding!.beganWith!, finding!.sinceMs)), ago(12));
});

test('a volume that is missing after a reboot blocks its pod from then on, until the pod proceeds', async (t) => {
  const { ago, scope, entry, record } = await aCluster(t);
  const conditions = [
    { type: 'PodScheduled', status: 'True', lastTransitionTime: ago(600) },
    { type: 'PodReadyToStartContainers', status: 'True' },
    { type: 'Ready', status: 'False', lastTransitionTime: ago(3) },
  ];
  const metadata = { creationTimestamp: ago(600) };
  const [blocked] = findInPod({ metadata, spec: { nodeName: 'a', containers: [] }, status: { conditions } } as never);
  const eventOf = () => scope().eventOf(entry, blocked!.event!, Date.parse(ago(0)));
  t.is(blocked!.sinceMs, Date.parse(ago(3)));
  await record('FailedMount', 3, 2, 'the path is missing');
  t.is(await eventOf(), 'the path is missing');
  await record('Pulling', 1, 1);
  t.is(await eventOf(), undefined);
});

test('a pod without probes that is no longer ready names its node, and one that has just started does not', (t) => {
  const causesOf = (lastTransitionTime: string) => {
    const state = { running: { startedAt: '2027-01-01T00:00:00Z' } };
    const status = {
      phase: 'Running',
      startTime: state.running.startedAt,
      conditions: [{ type: 'ContainersReady', status: 'False', lastTransitionTime }],
      containerStatuses: [{ name: 'app', ready: false, started: true, restartCount: 0, state }],
    };
    const pod = { metadata: { name: 'web' }, spec: { nodeName: 'm1', containers: [{ name: 'app' }] }, status };
    return findInPod(pod as never).map(({ cause }) => cause);
  };
  t.deepEqual(causesOf('2027-01-01T01:00:00Z'), ["Node m1 cannot confirm that the pod's containers run."]);
  t.deepEqual(causesOf('2027-01-01T00:00:00Z'), []);
});
