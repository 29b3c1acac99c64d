import test from 'ava';
import { verdictOf } from '../../../health/assessment.js';
import { hasStarted } from '../../../health/container-health.js';
import { assessPod } from '../../../health/pod-health.js';
import { SITE_LABEL } from '../../../schemas/sites/site.js';

const READY = [{ type: 'Ready', status: 'True' }];
const RUNNING = { ready: true, state: { running: {} } };
const START_ERROR = { terminated: { exitCode: 128, reason: 'StartError' } };

const waiting = (reason: string, lastState?: object) => ({ state: { waiting: { reason } }, lastState });

const aPod = (phase: string, container?: object, conditions: object[] = []) =>
  ({ metadata: {}, spec: {}, status: { phase, conditions, containerStatuses: container && [container] } }) as never;

const aNode = (ready: string, labels = {}) =>
  ({ metadata: { labels }, status: { conditions: [{ type: 'Ready', status: ready }] } }) as never;

const pods = [
  ['is ready', aPod('Running', RUNNING, READY), 'Ready', 'healthy'],
  ['is being created', aPod('Pending', waiting('ContainerCreating')), 'Starting', 'progressing'],
  [
    'fits no node',
    aPod('Pending', undefined, [{ type: 'PodScheduled', reason: 'Unschedulable' }]),
    'Unschedulable',
    'failing',
  ],
  ['lacks its image', aPod('Pending', waiting('ImagePullBackOff')), 'ImagePullFailed', 'failing'],
  ['lacks a Secret', aPod('Pending', waiting('CreateContainerConfigError')), 'CannotStart', 'failing'],
  ['lacks its command', aPod('Running', waiting('CrashLoopBackOff', START_ERROR)), 'CannotStart', 'failing'],
  ['backs off', aPod('Running', waiting('CrashLoopBackOff', { terminated: { exitCode: 1 } })), 'Crashed', 'failing'],
  ['has just crashed', aPod('Running', { state: { terminated: { exitCode: 1 } } }), 'Crashed', 'failing'],
  ['the control plane has marked as not ready', aPod('Running', RUNNING), 'NotReady', 'failing'],
  ['has run once', aPod('Running', waiting('Completed')), 'Completed', 'off'],
  ['has succeeded', aPod('Succeeded'), 'Completed', 'off'],
  ['has failed', aPod('Failed'), 'Failed', 'failing'],
] as const;

for (const [what, pod, reason, verdict] of pods)
  test(`a pod that ${what} is ${verdict}`, (t) => {
    t.deepEqual([assessPod(pod).reason, verdictOf(assessPod(pod))], [reason, verdict]);
  });

test("a ready pod on a failing node is unknown, unless the node is a site's and merely offline", (t) => {
  const verdictOn = (node: never) => verdictOf(assessPod(aPod('Running', RUNNING, READY), node));
  const site = { [SITE_LABEL]: 'shop' };
  t.is(verdictOn(aNode('True')), 'healthy');
  for (const node of [aNode('False'), aNode('Unknown'), aNode('False', site)]) t.is(verdictOn(node), 'unknown');
  t.is(verdictOn(aNode('Unknown', site)), 'healthy');
});

test('a container that the runtime could not start has not started, unlike one that has crashed', (t) => {
  t.false(hasStarted({ state: START_ERROR } as never));
  t.false(hasStarted(waiting('CrashLoopBackOff', START_ERROR) as never));
  t.true(hasStarted(waiting('CrashLoopBackOff', { terminated: { exitCode: 1 } }) as never));
});
