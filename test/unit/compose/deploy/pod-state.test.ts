import test from 'ava';
import { podState, type PodContext } from '../../../../compose/deploy/pod-state.js';
import { stalledPullError } from '../../../../node-agent/containers/pull-error.js';
import type { Event, Pod } from '../../../../schemas/meta/object.js';

/** Returns `PHASE: DETAIL` for a pod that has had this status for `ageMs`. */
function judge(status: object, service: object, ageMs: number, more: Partial<PodContext> = {}): string {
  const container = {
    image: 'web',
    ports: [{ hostPort: 8080 }],
    readinessProbe: 'healthcheck' in service ? {} : undefined,
  };
  const pod = { metadata: { uid: '1' }, spec: { restartPolicy: 'Always', containers: [container] }, status };
  const context = { service, events: [], earlierRestarts: undefined, ageMs: () => ageMs, isMakingRoom: false, ...more };
  const { phase, detail } = podState(pod as Pod, context as PodContext);
  return `${phase}: ${detail}`;
}

const running = (ready: boolean) => ({ containerStatuses: [{ ready, restartCount: 0, state: { running: {} } }] });
const exited = (exitCode: number, restartCount = 0) => ({
  containerStatuses: [{ restartCount, state: { terminated: { exitCode } } }],
});

test('a container without a health check is starting until its node reports it as ready', (t) => {
  t.is(judge(running(false), {}, 0), 'starting: starting');
  t.is(judge(running(true), {}, 0), 'ready: running');
  t.is(judge(running(true), { healthcheck: {} }, 0), 'ready: healthy');
});

test('an exit is final without a restart policy, and otherwise when it repeats', (t) => {
  t.is(judge(exited(1), {}, 0), 'failed: exited with code 1');
  t.is(judge(exited(0), {}, 0), 'finished: exited with code 0');
  t.is(judge(exited(0), { ports: [] }, 0), 'failed: exited with code 0');
  t.is(judge(exited(1, 1), { restart: 'always' }, 0), 'starting: exited with code 1; restarting');
  t.regex(judge(exited(1, 5), { restart: 'always' }, 9_000), /^starting/);
  t.is(judge(exited(1, 2), { restart: 'always' }, 10_000), 'failed: exited with code 1 and keeps restarting');
  t.regex(judge(exited(1, 9), { restart: 'always' }, 0, { earlierRestarts: 9 }), /^starting/);
});

test('a container is unhealthy only after its start period and all its retries', (t) => {
  const service = { healthcheck: { start_period: '1m', interval: '10s', retries: 2 } };
  const events = [{ reason: 'Unhealthy', message: 'Readiness probe failed: no response\n' } as Event];
  t.is(judge(running(false), service, 80_000, { events }), 'starting: waiting for its health check: no response');
  t.is(judge(running(false), service, 83_000, { events }), 'failed: is unhealthy: no response');
});

test("an image's health check fails by the image's timing, and never by a guess", (t) => {
  const events = [{ reason: 'Unhealthy', message: 'Readiness probe failed: ' } as Event];
  const inheritedCheck = () => ({ interval: '1000000000ns', start_period: '0ns' });
  t.is(judge(running(false), {}, 6_000, { events, inheritedCheck }), 'failed: is unhealthy');
  t.regex(judge(running(false), {}, 500_000, { events, inheritedCheck: () => undefined }), /^starting/);
});

test('a taken port is named, and is no failure while old pods stop', (t) => {
  const message = "1 node(s) didn't have free ports. no new claims to deallocate, preemption: not helpful";
  const status = { conditions: [{ type: 'PodScheduled', status: 'False', message }] };
  t.is(
    judge(status, {}, 5_000),
    "failed: cannot be scheduled: 1 node(s) didn't have free ports (another pod publishes port 8080)",
  );
  t.regex(judge(status, {}, 60_000, { isMakingRoom: true }), /^starting/);
});

test('a deployment outlasts one stalled pull, but not two, and no other pull error', (t) => {
  const judgePull = (message: string, count: number) => {
    const status = { containerStatuses: [{ state: { waiting: { reason: 'ErrImagePull', message } } }] };
    return judge(status, {}, 0, { events: [{ reason: 'Failed', message, count } as Event] });
  };
  const { message } = stalledPullError('web', 120_000);
  t.regex(judgePull(message, 1), /^starting: pulling web again/);
  t.is(judgePull(message, 2), `failed: cannot pull web: ${message}`);
  t.regex(judgePull('manifest unknown', 1), /^failed/);
});
