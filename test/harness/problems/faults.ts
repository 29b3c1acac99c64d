/** Twelve faults, each with the alert that Prometheus must fire and the cause that `troupe problems` must name. */
import { deploymentOf, type FaultContext, install, podSpecOf, SLEEP, workloadOf } from './fault-objects.js';

export type { FaultContext } from './fault-objects.js';

export interface Fault {
  readonly name: string;
  /** Undefined for the fault of a node. The others have their own namespaces, and can be seeded together. */
  readonly namespace: string | undefined;
  readonly alert: string;
  /** `cause` must match the cause or the Event, and `log` one of the last log lines. */
  readonly problem: { readonly reason: string; readonly cause: RegExp; readonly log?: RegExp };
  seed(context: FaultContext): Promise<void>;
  undo(context: FaultContext): Promise<void>;
}

type Seed = (context: FaultContext, namespace: string) => Promise<unknown>;

function inNamespace(name: string, alert: string, problem: Fault['problem'], seed: Seed): Fault {
  const namespace = `fault-${name}`;
  return {
    name,
    namespace,
    alert,
    problem,
    async seed(context) {
      await context.kubectl(['create', 'namespace', namespace]);
      await seed(context, namespace);
    },
    undo: async (context) => void (await context.kubectl(['delete', 'namespace', namespace, '--ignore-not-found'])),
  };
}

const deploy =
  (script: string, container?: object, spec?: object): Seed =>
  (context, namespace) =>
    install(context, namespace, deploymentOf(podSpecOf(context, script, container), spec));

const awaitRollout = (context: FaultContext, namespace: string, target: string) =>
  context.kubectl(['-n', namespace, 'rollout', 'status', target, '--timeout=180s']);

const probe = (script: string) => ({ readinessProbe: { exec: { command: ['sh', '-c', script] }, periodSeconds: 2 } });

export const faults: readonly Fault[] = [
  inNamespace(
    'crash-loop',
    'KubePodCrashLooping',
    { reason: 'CrashLoop', cause: /exits with code 1\b/, log: /DATABASE_URL is not set/ },
    deploy('echo starting; echo "fatal: DATABASE_URL is not set" >&2; exit 1'),
  ),
  inNamespace(
    'out-of-memory',
    'KubeContainerOOMKilled',
    { reason: 'OOMKilled', cause: /memory limit of 16Mi/ },
    deploy('echo loading; x=x; while :; do x=$x$x; done', { resources: { limits: { memory: '16Mi' } } }),
  ),
  inNamespace(
    'image-pull',
    'KubeContainerWaiting',
    { reason: 'ImagePullFailed', cause: /127\.0\.0\.1:1\/missing:1/ },
    deploy(SLEEP, { image: '127.0.0.1:1/missing:1' }),
  ),
  inNamespace(
    'missing-secret',
    'KubeContainerWaiting',
    { reason: 'ContainerConfigError', cause: /secret "database" not found/ },
    deploy(SLEEP, { envFrom: [{ secretRef: { name: 'database' } }] }),
  ),
  inNamespace(
    'unschedulable',
    'KubePodUnschedulable',
    { reason: 'Unschedulable', cause: /Insufficient cpu/ },
    deploy(SLEEP, { resources: { requests: { cpu: '1000' } } }),
  ),
  inNamespace(
    'readiness',
    'KubePodNotReady',
    { reason: 'NotReady', cause: /Readiness probe failed: the cache is broken/ },
    async (context, namespace) => {
      const pod = podSpecOf(context, SLEEP, probe('[ ! -e /broken ] || { echo the cache is broken; exit 1; }'));
      await install(context, namespace, workloadOf('StatefulSet', pod, { serviceName: 'app' }));
      await awaitRollout(context, namespace, 'statefulset/app');
      await context.kubectl(['-n', namespace, 'exec', 'app-0', '--', 'sh', '-c', ': > /broken']);
    },
  ),
  inNamespace(
    'stuck-rollout',
    'KubeDeploymentRolloutStuck',
    { reason: 'RolloutStuck', cause: /no progress for 10s/ },
    deploy(SLEEP, probe('exit 1'), { progressDeadlineSeconds: 10 }),
  ),
  inNamespace(
    'failed-job',
    'KubeJobFailed',
    { reason: 'JobFailed', cause: /exited with code 3\b/, log: /migration 42 failed/ },
    (context, namespace) => {
      const spec = { ...podSpecOf(context, 'echo migration 42 failed; exit 3'), restartPolicy: 'Never' };
      const job = { backoffLimit: 0, template: { spec } };
      return install(context, namespace, { apiVersion: 'batch/v1', kind: 'Job', spec: job });
    },
  ),
  inNamespace(
    'quota',
    'KubeDeploymentReplicasMismatch',
    { reason: 'CreateFailed', cause: /exceeded quota: app/ },
    async (context, namespace) => {
      await install(context, namespace, { apiVersion: 'v1', kind: 'ResourceQuota', spec: { hard: { pods: '1' } } });
      await context.kubectl(['-n', namespace, 'wait', 'quota/app', '--for=jsonpath={.status.used.pods}=0']);
      await deploy(SLEEP, {}, { replicas: 2 })(context, namespace);
    },
  ),
  inNamespace(
    'pending-claim',
    'KubePersistentVolumeClaimPending',
    { reason: 'ClaimPending', cause: /"fast" not found/ },
    (context, namespace) =>
      install(context, namespace, {
        apiVersion: 'v1',
        kind: 'PersistentVolumeClaim',
        spec: { storageClassName: 'fast', accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
      }),
  ),
  inNamespace(
    'autoscaler-maxed',
    'KubeHpaMaxedOut',
    { reason: 'AutoscalerAtMaximum', cause: /maximum of 2/ },
    async (context, namespace) => {
      await deploy(SLEEP)(context, namespace);
      await awaitRollout(context, namespace, 'deployment/app');
      const target = { type: 'AverageValue', averageValue: '1Ki' };
      const spec = {
        scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'app' },
        maxReplicas: 2,
        metrics: [{ type: 'Resource', resource: { name: 'memory', target } }],
      };
      await install(context, namespace, { apiVersion: 'autoscaling/v2', kind: 'HorizontalPodAutoscaler', spec });
    },
  ),
  {
    name: 'node-down',
    namespace: undefined,
    alert: 'KubeNodeNotReady',
    problem: { reason: 'NodeNotReady', cause: /stopped reporting/ },
    seed: ({ node }) => node.stop(),
    undo: ({ node }) => node.start(),
  },
];
