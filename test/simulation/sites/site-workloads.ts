/** The workloads of the site simulation. Each pod has the label `app` with its workload's name. */

/** Longer than a node needs to count as silent, so that the control plane's wait for the grace period matters. */
const GRACE_SECONDS = 120;
const NOT_READY = ['node.kubernetes.io/unreachable', 'node.kubernetes.io/not-ready'];

/** The containers ignore SIGTERM, and the tolerations would evict the pods at once. */
function workload(kind: string, name: string, spec: object, podSpec: object = {}, cpu = '10m') {
  const labels = { app: name };
  const template = {
    metadata: { labels, annotations: { 'simulated.troupe.dev/stop-delay': '1h' } },
    spec: {
      terminationGracePeriodSeconds: GRACE_SECONDS,
      tolerations: NOT_READY.map((key) => ({ key, operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 1 })),
      containers: [{ name: 'app', image: 'app:1', resources: { requests: { cpu } } }],
      ...podSpec,
    },
  };
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template, ...spec },
  };
}

/** The node outside the site has room for two pods of `web`. */
export const HUB_CORES = 3;

export const siteWorkloads = [
  workload('Deployment', 'web', { replicas: 3 }, {}, '1200m'),
  workload('Deployment', 'selected', { replicas: 1 }, { nodeSelector: { 'kubernetes.io/hostname': 'site-1' } }),
  workload('Deployment', 'named', { replicas: 1 }, { nodeName: 'site-2' }),
  workload('StatefulSet', 'db', { replicas: 1, serviceName: 'db' }),
];

export const SITE_PODS = 6;
