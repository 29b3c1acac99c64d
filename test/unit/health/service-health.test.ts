import test from 'ava';
import { type Verdict, verdictOf } from '../../../health/assessment.js';
import { explainsFailedRequests } from '../../../health/route-health.js';
import { assessService, countEndpointsOfPorts, type ServiceEvidence } from '../../../health/service-health.js';
import type { EndpointSlice } from '../../../schemas/kinds/networking/endpoint-slice.js';
import { formatTime } from '../../../schemas/meta/time.js';

const NOW_MS = Date.UTC(2026, 0, 1);
const ago = (seconds: number): string => formatTime(NOW_MS - seconds * 1_000);
const port = { port: 80, targetPort: 8_080 };
const service = { metadata: { name: 'web' }, spec: { selector: { app: 'web' }, ports: [port] } };

function aPod({
  isReady = false,
  age = 100,
  changed = 100,
  container = {},
  metadata = {},
  conditions = [] as object[],
}) {
  const ready = { type: 'Ready', status: isReady ? 'True' : 'False', lastTransitionTime: ago(changed) };
  const containerStatuses = [{ restartCount: 0, state: { running: { startedAt: ago(age) } }, ...container }];
  return {
    metadata: { name: 'web-1', creationTimestamp: ago(age), ...metadata },
    spec: { nodeName: 'a', containers: [{ name: 'main', ports: [{ name: 'http', containerPort: 8_080 }] }] },
    status: { phase: 'Running', conditions: [ready, ...conditions], containerStatuses },
  };
}

const aSlice = (readiness: readonly boolean[], ports: object[] = [{ port: 8_080 }], addressType = 'IPv4') =>
  ({ addressType, ports, endpoints: readiness.map((ready) => ({ conditions: { ready } })) }) as EndpointSlice;

const assess = (evidence: object, wanted: object = port) =>
  assessService(
    { service, slices: [], pods: [], nowMs: NOW_MS, ...evidence } as unknown as ServiceEvidence,
    wanted as typeof port,
  );

const crashing = { restartCount: 2, state: { waiting: { reason: 'CrashLoopBackOff' } } };
const unschedulable = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable' }];
const rejected = { kind: 'Deployment', status: { conditions: [{ type: 'ReplicaFailure', status: 'True' }] } };

const cases: readonly (readonly [string, object, Verdict, string])[] = [
  ['ready endpoints', { slices: [aSlice([true])] }, 'healthy', 'Ready'],
  ['one ready endpoint of two', { slices: [aSlice([true, false])] }, 'degraded', 'EndpointsNotReady'],
  ['a selector that matches nothing', {}, 'failing', 'NoPodMatches'],
  ['no selector', { service: { ...service, spec: {} } }, 'failing', 'NoSelector'],
  ['an external name', { service: { ...service, spec: { type: 'ExternalName' } } }, 'unknown', 'ExternalName'],
  ['a workload that is scaled to zero', { workloads: [{ spec: { replicas: 0 } }] }, 'off', 'ScaledDown'],
  ['a CronJob between runs', { workloads: [{ kind: 'CronJob' }] }, 'off', 'ScaledDown'],
  ['a workload that was just scaled up', { workloads: [{ spec: { replicas: 1 } }] }, 'progressing', 'Starting'],
  ['a workload whose pods are rejected', { workloads: [rejected] }, 'failing', 'PodsNotCreated'],
  ['a pod that starts slowly', { pods: [aPod({})] }, 'progressing', 'Starting'],
  ['a pod that never gets ready', { pods: [aPod({ age: 700, changed: 700 })] }, 'failing', 'NoPodReady'],
  ['a pod that was ready', { pods: [aPod({ changed: 50 })] }, 'failing', 'NoPodReady'],
  ['a crashing pod', { pods: [aPod({ container: crashing })] }, 'failing', 'NoPodReady'],
  ['an unschedulable pod', { pods: [aPod({ conditions: unschedulable })] }, 'failing', 'NoPodReady'],
  ['a terminating pod', { pods: [aPod({ metadata: { deletionTimestamp: ago(0) } })] }, 'progressing', 'Terminating'],
  ['a ready pod that is not listed yet', { pods: [aPod({ isReady: true })] }, 'unknown', 'EndpointsOutdated'],
  ['an offline site', { pods: [aPod({ changed: 50 })], offlineNodes: new Set(['a']) }, 'unknown', 'SiteOffline'],
];

for (const [title, evidence, verdict, reason] of cases)
  test(`a Service with ${title} is ${verdict}`, (t) => {
    const assessment = assess(evidence);
    t.deepEqual([verdictOf(assessment), assessment.reason], [verdict, reason]);
  });

test('ready pods without the named target port are no endpoints', (t) => {
  const slices = [aSlice([true, true, true], [])];
  const evidence = { slices, pods: [aPod({ isReady: true })] };
  t.like(assess(evidence, { port: 80, targetPort: 'htpp' }), { serving: 'none', reason: 'PortNotNamed' });
  t.deepEqual(countEndpointsOfPorts(slices, 1), { serving: 'none', ready: 0, total: 0 });
  t.deepEqual(countEndpointsOfPorts(slices, 0), { serving: 'all', ready: 3, total: 3 });
});

test('a dual-stack pod counts once, and a port without endpoints makes the count partial', (t) => {
  const slices = [aSlice([true, true]), aSlice([true, true], undefined, 'IPv6')];
  t.deepEqual(countEndpointsOfPorts(slices, 1), { serving: 'all', ready: 2, total: 2 });
  t.is(countEndpointsOfPorts(slices, 2).serving, 'some');
});

test('failed requests are excused only while all ready pods are new', (t) => {
  const isExcused = (...ages: number[]) =>
    explainsFailedRequests(
      assess({ slices: [aSlice([true])], pods: ages.map((changed) => aPod({ isReady: true, changed })) }),
    );
  t.deepEqual([isExcused(10), isExcused(10, 50), isExcused(50)], [true, false, false]);
});
