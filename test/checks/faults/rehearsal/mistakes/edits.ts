/** Ordinary mistakes in manifests, and correct changes that resemble them. */
import type { Application } from './application.js';

export interface Edit {
  readonly name: string;
  /** The changed field. A report that finds no harm must name it. */
  readonly field: string;
  readonly change: (application: Application) => unknown;
}

const edit = (name: string, field: string, change: Edit['change']): Edit => ({ name, field, change });
const restart = ({ deployment }: Application) =>
  (deployment.spec.template.metadata.annotations = { 'checksum/config': '2' });
const apart = { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: { app: 'web' } } };

function recreate(application: Application): void {
  application.deployment.spec.strategy = { type: 'Recreate' };
  restart(application);
}

function renameKey(application: Application): void {
  const { root, ...others } = application.config.data;
  application.config.data = { ...others, directory: root };
  restart(application);
}

function mountMissingClaim({ pod, container }: Application): void {
  pod.volumes.push({ name: 'data', persistentVolumeClaim: { claimName: 'data' } });
  container.volumeMounts.push({ name: 'data', mountPath: '/data' });
}

function misconfigure(application: Application): void {
  application.config.data.root = '/www';
  restart(application);
}

function movePort({ container }: Application): void {
  container.env[0].value = '9090';
  container.ports[0].containerPort = 9090;
}

function movePortWithoutService(application: Application): void {
  movePort(application);
  application.service.spec.ports[0].targetPort = 8080;
}

const probeOn = (port: number | string) => ({ path: '/health', port });
const password = { name: 'PASSWORD', valueFrom: { secretKeyRef: { name: 'login', key: 'password' } } };

export const MISTAKES: readonly Edit[] = [
  edit('memory-in-millibytes', 'memory', ({ container }) => (container.resources.limits.memory = '128m')),
  edit('memory-without-unit', 'memory', ({ container }) => (container.resources.limits.memory = '128')),
  edit('memory-too-low', 'memory', ({ container }) => (container.resources.limits.memory = '8Mi')),
  edit('cpu-without-unit', 'cpu', ({ container }) => (container.resources.requests.cpu = '100')),
  edit('request-above-limit', 'memory', ({ container }) => (container.resources.requests.memory = '1Gi')),
  edit('image-in-capitals', 'image', ({ container }) => (container.image = 'Troupe/Web:2')),
  edit('image-tag', 'image', ({ container }) => (container.image += '0')),
  edit('command', 'command', ({ container }) => (container.command[0] = 'bash')),
  edit('variable', 'env[PORT]', ({ container }) => (container.env[0].value = '8008')),
  edit('mount-path', 'mountPath', ({ container }) => (container.volumeMounts[0].mountPath = '/page')),
  edit('mount-name', 'volumeMounts', ({ container }) => (container.volumeMounts[0].name = 'page')),
  edit(
    'read-only-root',
    'securityContext',
    ({ container }) => (container.securityContext = { readOnlyRootFilesystem: true }),
  ),
  edit(
    'root-and-non-root',
    'securityContext',
    ({ pod }) => (pod.securityContext = { runAsNonRoot: true, runAsUser: 0 }),
  ),
  edit('liveness-port', 'livenessProbe', ({ container }) => (container.livenessProbe.httpGet = probeOn(80))),
  edit('liveness-path', 'livenessProbe', ({ container }) => (container.livenessProbe.httpGet.path = '/healthz')),
  edit('readiness-port', 'readinessProbe', ({ container }) => (container.readinessProbe.httpGet = probeOn(8081))),
  edit('renamed-port', 'ports', ({ container }) => (container.ports[0].name = 'web')),
  edit('container-port', 'ports', ({ container }) => (container.ports[0].containerPort = 80)),
  edit('host-port', 'hostPort', ({ container }) => (container.ports[0].hostPort = 18_080)),
  edit('config-name', 'volumes', ({ pod }) => (pod.volumes[0].configMap.name = 'wbe')),
  edit('config-key', 'env[ROOT]', ({ container }) => (container.env[1].valueFrom.configMapKeyRef.key = 'rot')),
  edit('renamed-config-key', 'data.root', renameKey),
  edit('config-value', 'data.root', misconfigure),
  edit('missing-secret', 'env[PASSWORD]', ({ container }) => container.env.push(password)),
  edit('missing-claim', 'volumes', mountMissingClaim),
  edit('service-account', 'serviceAccountName', ({ pod }) => (pod.serviceAccountName = 'web')),
  edit('priority-class', 'priorityClassName', ({ pod }) => (pod.priorityClassName = 'high')),
  edit('node-selector', 'nodeSelector', ({ pod }) => (pod.nodeSelector = { 'kubernetes.io/os': 'Linux' })),
  edit('anti-affinity', 'affinity', ({ pod }) => {
    pod.affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [apart] } };
  }),
  edit('zero-replicas', 'replicas', ({ deployment }) => (deployment.spec.replicas = 0)),
  edit('recreate', 'strategy', recreate),
  edit('immutable-selector', 'selector', ({ deployment }) => (deployment.spec.selector.matchLabels.tier = 'front')),
  edit('unknown-field', 'replica', ({ deployment }) => (deployment.spec.replica = 3)),
  edit('removed-version', 'apiVersion', ({ ingress }) => (ingress.apiVersion = 'extensions/v1beta1')),
  edit('pod-label', 'labels', ({ deployment }) => (deployment.spec.template.metadata.labels.tier = 'frontend')),
  edit('service-selector', 'selector', ({ service }) => (service.spec.selector.app = 'wbe')),
  edit('target-port', 'targetPort', ({ service }) => (service.spec.ports[0].targetPort = 80)),
  edit('target-port-name', 'targetPort', ({ service }) => (service.spec.ports[0].targetPort = 'https')),
  edit('omitted-target-port', 'targetPort', ({ service }) => delete service.spec.ports[0].targetPort),
  edit('service-port', 'port', ({ service }) => (service.spec.ports[0].port = 8080)),
  edit('half-moved-port', 'ports', movePortWithoutService),
  edit('backend-name', 'rules', ({ backend }) => (backend.service.name = 'www')),
  edit('backend-port', 'rules', ({ backend }) => (backend.service.port.number = 8080)),
  edit('ingress-host', 'rules', ({ ingress }) => (ingress.spec.rules[0].host += 's')),
];

export const CORRECT_CHANGES: readonly Edit[] = [
  edit('chart-label', '', ({ objects }) => objects.map(({ metadata }) => (metadata.labels['helm.sh/chart'] = 'web-2'))),
  edit('restart', '', restart),
  edit('more-replicas', '', ({ deployment }) => (deployment.spec.replicas = 3)),
  edit('more-memory', '', ({ container }) => (container.resources.limits.memory = '256Mi')),
  edit('moved-port', '', movePort),
  edit('numbered-target-port', '', ({ service }) => (service.spec.ports[0].targetPort = 8080)),
  edit('unselected-pod-label', '', ({ deployment }) => (deployment.spec.template.metadata.labels.version = '2')),
];
