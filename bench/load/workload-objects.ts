/** Minimal but realistic objects of each workload kind. */
const container = {
  name: 'main',
  image: 'registry.example.com/team/service:1',
  resources: { requests: { cpu: '10m', memory: '16Mi' } },
};

const templateOf = (labels: Readonly<Record<string, string>>, version = '1') => ({
  metadata: { labels },
  spec: { containers: [{ ...container, env: [{ name: 'VERSION', value: version }] }] },
});

export function pod(name: string, app: string): object {
  const { metadata, spec } = templateOf({ app });
  return { apiVersion: 'v1', kind: 'Pod', metadata: { ...metadata, name }, spec };
}

export function daemonSet(name: string, version: string) {
  const labels = { app: name };
  return {
    apiVersion: 'apps/v1',
    kind: 'DaemonSet',
    metadata: { name },
    spec: {
      selector: { matchLabels: labels },
      updateStrategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: '10%' } },
      template: templateOf(labels, version),
    },
  };
}

export function statefulSet(name: string, replicas: number) {
  const labels = { app: name };
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name },
    spec: {
      replicas,
      serviceName: name,
      podManagementPolicy: 'Parallel',
      selector: { matchLabels: labels },
      template: templateOf(labels),
    },
  };
}

/** A Job whose pod exits immediately. */
export function job(name: string) {
  const { metadata, spec } = templateOf({ app: 'batch' });
  const annotations = { 'simulated.troupe.dev/exit-after': '1ms' };
  const template = { metadata: { ...metadata, annotations }, spec: { ...spec, restartPolicy: 'Never' } };
  return { apiVersion: 'batch/v1', kind: 'Job', metadata: { name }, spec: { template } };
}
