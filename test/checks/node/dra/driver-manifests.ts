/** Deploys Kubernetes' DRA test driver as vendors deploy theirs. The image has no driver, so the binary is mounted. */
import { aClaimTemplate, aDeviceClass, aRequest, selecting } from '../../../harness/fixtures/device-objects.js';
import { TEST_IMAGE } from '../../../harness/cluster/images.js';

const TEST_DRIVER = 'test-driver.cdi.k8s.io';

const metadata = { name: 'dra-driver' };
const rbac = 'rbac.authorization.k8s.io';
const configured = (parameters: object) => ({ config: [{ opaque: { driver: TEST_DRIVER, parameters } }] });

export function driverDaemonSet(program: string): object {
  const paths = {
    registry: '/var/lib/kubelet/plugins_registry',
    plugins: `/var/lib/kubelet/plugins/${TEST_DRIVER}`,
    cdi: '/var/run/cdi',
    program,
  };
  const container = {
    name: 'driver',
    image: TEST_IMAGE,
    command: [program, 'kubelet-plugin', '--node-name=$(NODE)', '--num-devices=2'],
    env: [{ name: 'NODE', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } }],
    volumeMounts: Object.entries(paths).map(([name, mountPath]) => ({ name, mountPath })),
  };
  const volumes = Object.entries(paths).map(([name, path]) => ({
    name,
    hostPath: { path, type: name === 'program' ? 'File' : 'DirectoryOrCreate' },
  }));
  const spec = { serviceAccountName: metadata.name, containers: [container], volumes };
  const template = { metadata: { labels: metadata }, spec };
  return {
    apiVersion: 'apps/v1',
    kind: 'DaemonSet',
    metadata,
    spec: { selector: { matchLabels: metadata }, template },
  };
}

/** The driver turns a class's parameters into variables named `admin_…`, and a claim's into `user_…`. */
export const driverObjects: readonly object[] = [
  { apiVersion: 'v1', kind: 'ServiceAccount', metadata },
  {
    apiVersion: `${rbac}/v1`,
    kind: 'ClusterRole',
    metadata,
    rules: [
      { apiGroups: [''], resources: ['nodes'], verbs: ['get'] },
      { apiGroups: ['resource.k8s.io'], resources: ['resourceclaims'], verbs: ['get'] },
      { apiGroups: ['resource.k8s.io'], resources: ['resourceslices'], verbs: ['*'] },
    ],
  },
  {
    apiVersion: `${rbac}/v1`,
    kind: 'ClusterRoleBinding',
    metadata,
    roleRef: { apiGroup: rbac, kind: 'ClusterRole', ...metadata },
    subjects: [{ kind: 'ServiceAccount', namespace: 'default', ...metadata }],
  },
  aDeviceClass('test', {
    ...selecting(`device.driver == "${TEST_DRIVER}"`),
    ...configured({ mode: 'fast' }),
    extendedResourceName: 'example.com/test',
  }),
  aClaimTemplate('gpu', { requests: [aRequest('test')], ...configured({ color: 'red' }) }),
];
