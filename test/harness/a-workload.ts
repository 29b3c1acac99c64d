/** Minimal manifests for integration tests. */

export interface WorkloadOptions {
  readonly replicas?: number;
  readonly image?: string;
  readonly command?: readonly string[];
  readonly container?: object;
  readonly pod?: object;
  readonly spec?: object;
}

export function aDeployment(
  name: string,
  { replicas = 2, container, pod, spec, ...rest }: WorkloadOptions = {},
): object {
  const labels = { app: name };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, labels },
    spec: {
      replicas,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: podSpec(rest, container, pod) },
      ...spec,
    },
  };
}

export function aPod(name: string, { container, pod, ...rest }: WorkloadOptions = {}): object {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels: { app: name } },
    spec: podSpec(rest, container, pod),
  };
}

/** A StatefulSet with a volume. Each pod start appends a line to a file that only the pod's user can read. */
export const aDatabase = (image: string, pod: object = {}): object => ({
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'db' },
  spec: {
    selector: { matchLabels: { app: 'db' } },
    template: {
      metadata: { labels: { app: 'db' } },
      spec: {
        terminationGracePeriodSeconds: 0,
        securityContext: { runAsUser: 999, fsGroup: 2_000 },
        containers: [
          {
            name: 'main',
            image,
            command: ['sh', '-c', 'umask 077; mkdir -p /data/pg; echo started >> /data/pg/log; exec sleep 10000'],
            volumeMounts: [{ name: 'data', mountPath: '/data' }],
          },
        ],
        ...pod,
      },
    },
    volumeClaimTemplates: [
      {
        metadata: { name: 'data' },
        spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
      },
    ],
  },
});

export function aConfigMap(name: string, data: Record<string, string> = { color: 'red' }): object {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data };
}

function podSpec({ image = 'example.test/app:1', command }: WorkloadOptions, container?: object, pod?: object): object {
  return {
    terminationGracePeriodSeconds: 1,
    containers: [{ name: 'main', image, ...(command && { command }), ...container }],
    ...pod,
  };
}
