import test from 'ava';
import { deployment } from '../../../../../schemas/kinds/apps/deployment.js';
import { pullPolicyOf } from '../../../../../schemas/kinds/pod/pod-image-pull-policy.js';
import { pod } from '../../../../../schemas/kinds/pod/pod.js';
import { aContainer, aDefaultedPod, copyOf } from './a-pod.js';

test('a minimal pod gets the Kubernetes defaults', (t) => {
  t.deepEqual(aDefaultedPod().spec, {
    containers: [
      {
        name: 'c',
        image: 'busybox:1.36',
        imagePullPolicy: 'IfNotPresent',
        terminationMessagePath: '/dev/termination-log',
        terminationMessagePolicy: 'File',
        resources: {},
      },
    ],
    dnsPolicy: 'ClusterFirst',
    restartPolicy: 'Always',
    securityContext: {},
    terminationGracePeriodSeconds: 30,
    schedulerName: 'default-scheduler',
    enableServiceLinks: true,
  });
});

test('imagePullPolicy defaults to Always only for an explicit or implied latest tag', (t) => {
  t.is(pullPolicyOf('nginx'), 'Always');
  t.is(pullPolicyOf('nginx:latest'), 'Always');
  t.is(pullPolicyOf('localhost:5000/nginx'), 'Always');
  t.is(pullPolicyOf('localhost:5000/nginx:1'), 'IfNotPresent');
  t.is(pullPolicyOf('nginx:not-latest'), 'IfNotPresent');
  t.is(pullPolicyOf('nginx@sha256:00'), 'IfNotPresent');
  t.is(pullPolicyOf('nginx:latest@sha256:00'), 'Always');
});

test('probes, ports and env field references get their defaults', (t) => {
  const { containers } = aDefaultedPod({
    containers: [
      aContainer({
        ports: [{ containerPort: 80 }],
        env: [{ name: 'IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } }],
        readinessProbe: { httpGet: { port: 80 } },
        livenessProbe: { grpc: { port: 9000 } },
      }),
    ],
  }).spec;
  t.is(containers[0].ports[0].protocol, 'TCP');
  t.is(containers[0].env[0].valueFrom.fieldRef.apiVersion, 'v1');
  t.deepEqual(containers[0].readinessProbe, {
    httpGet: { port: 80, path: '/', scheme: 'HTTP' },
    timeoutSeconds: 1,
    periodSeconds: 10,
    successThreshold: 1,
    failureThreshold: 3,
  });
  t.is(containers[0].livenessProbe.grpc.service, '');
});

test('requests default to limits in pods but not in templates', (t) => {
  const resources = { limits: { cpu: 1, memory: '1024Mi' }, requests: { cpu: '0.25' } };
  const { containers } = aDefaultedPod({ containers: [aContainer({ resources: copyOf(resources) })] }).spec;
  t.deepEqual(containers[0].resources, {
    limits: { cpu: '1', memory: '1Gi' },
    requests: { cpu: '250m', memory: '1Gi' },
  });
  const workload: any = { metadata: {}, spec: { template: { spec: { containers: [aContainer({ resources })] } } } };
  deployment.applyDefaults(workload);
  t.deepEqual(workload.spec.template.spec.containers[0].resources.requests, { cpu: '250m' });
  t.is(workload.spec.template.spec.enableServiceLinks, undefined);
});

test('hostPort defaults to containerPort with hostNetwork', (t) => {
  const { containers } = aDefaultedPod({
    hostNetwork: true,
    containers: [aContainer({ ports: [{ containerPort: 80 }] })],
  }).spec;
  t.is(containers[0].ports[0].hostPort, 80);
});

test('a volume without a source defaults to emptyDir, and defaultMode to 0644', (t) => {
  const { volumes } = aDefaultedPod({
    volumes: [
      { name: 'a' },
      { name: 'b', configMap: { name: 'x' } },
      { name: 'c', hostPath: { path: '/x' } },
      { name: 'd', projected: { sources: [{ serviceAccountToken: { path: 't' } }] } },
    ],
  }).spec;
  t.deepEqual(volumes[0].emptyDir, {});
  t.is(volumes[1].configMap.defaultMode, 420);
  t.is(volumes[2].hostPath.type, '');
  t.is(volumes[3].projected.sources[0].serviceAccountToken.expirationSeconds, 3600);
});

test('pod defaulting is idempotent', (t) => {
  const once = aDefaultedPod({ volumes: [{ name: 'a' }], serviceAccount: 'robot' });
  const twice = copyOf(once);
  pod.applyDefaults(twice);
  t.deepEqual(twice, once);
  t.is(twice.spec.serviceAccountName, 'robot');
});

test('a Deployment defaults to a rolling update with 25% maxUnavailable and maxSurge', (t) => {
  const workload: any = { metadata: {}, spec: { template: {} } };
  deployment.applyDefaults(workload);
  t.like(workload.spec, {
    replicas: 1,
    strategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: '25%', maxSurge: '25%' } },
    revisionHistoryLimit: 10,
    progressDeadlineSeconds: 600,
  });
  const other: any = { metadata: {}, spec: { strategy: { type: 'Recreate' }, template: {} } };
  deployment.applyDefaults(other);
  t.deepEqual(other.spec.strategy, { type: 'Recreate' });
});

test('lifecycle.stopSignal is dropped, as in Kubernetes', (t) => {
  const stopped = aContainer({ lifecycle: { stopSignal: 'SIGINT' } });
  const hooked = aContainer({ name: 'd', lifecycle: { stopSignal: 'SIGINT', preStop: { sleep: { seconds: 1 } } } });
  const { containers } = aDefaultedPod({ containers: [stopped, hooked] }).spec;
  t.deepEqual(
    containers.map(({ lifecycle }: any) => lifecycle),
    [undefined, { preStop: { sleep: { seconds: 1 } } }],
  );
});
