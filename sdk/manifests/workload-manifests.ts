/** The objects that run an extension in a cluster: its code, its Deployment, and an admission rule's Service. */
import type { IContainer, IPodSpec } from '../../schemas/api/core-v1.js';
import { certificateAnnotationOf, digestOf, tlsSecretNameOf } from '../../schemas/extension-names.js';
import type { Extension } from '../definitions/extension.js';
import { type ExtensionObject, labelled } from './extension-manifests.js';
import { EXTENSION_LABEL, EXTENSION_NAMESPACE, SETTINGS_ANNOTATION } from './names.js';

/** The webhook has the kubelet's port, which the firewalls of managed clusters already open to the API server. */
export const podLayout = { code: '/extension', tls: '/tls', healthPort: 8080, webhookPort: 10_250 } as const;
/** The user `nonroot` of distroless images. */
const USER = 65_532;

/** What each pod requests, and so the least that its limits can be. */
export const REQUESTS = { cpu: '10m', memory: '64Mi' } as const;

/** What the user has chosen. The rest has defaults. */
export interface PodSettings {
  readonly image?: string | undefined;
  readonly replicas?: number | undefined;
  readonly memory?: string | undefined;
  readonly cpu?: string | undefined;
}

export interface Workload {
  /** The text of each file, by its path in the pod's volume. */
  readonly files: ReadonlyMap<string, string>;
  /** The paths of the runner and of the extension's entry point among `files`. */
  readonly command: readonly string[];
  readonly image: string;
  /** The host name of the only node that has the image. */
  readonly onlyOn?: string | undefined;
  readonly settings: PodSettings;
  /** The data of an admission rule's TLS Secret. */
  readonly tls?: Readonly<Record<string, string>> | undefined;
}

function containerOf(name: string, { command, image, onlyOn, settings, tls }: Workload): IContainer {
  const { cpu = '500m', memory = '256Mi' } = settings;
  const probe = (path: string, periodSeconds: number, failureThreshold: number) => ({
    httpGet: { path, port: podLayout.healthPort },
    periodSeconds,
    failureThreshold,
    timeoutSeconds: 5,
  });
  return {
    name: 'extension',
    image,
    ...(onlyOn && { imagePullPolicy: 'Never' }),
    command: ['node', ...command.map((file) => `${podLayout.code}/${file}`)],
    envFrom: [{ secretRef: { name, optional: true } }],
    resources: { requests: REQUESTS, limits: { cpu, memory } },
    // Each failure takes the timeout, so a longer one would let code that loops from its start run for many minutes.
    startupProbe: { ...probe('/livez', 1, 120), timeoutSeconds: 1 },
    livenessProbe: probe('/livez', 5, 4),
    readinessProbe: probe('/readyz', 2, 3),
    terminationMessagePolicy: 'FallbackToLogsOnError',
    securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: ['ALL'] } },
    volumeMounts: [
      { name: 'code', mountPath: podLayout.code, readOnly: true },
      ...(tls ? [{ name: 'tls', mountPath: podLayout.tls, readOnly: true }] : []),
    ],
  };
}

function podSpecOf(name: string, workload: Workload, codeName: string): IPodSpec {
  const { files, onlyOn, tls } = workload;
  const items = [...files.keys()].map((path, i) => ({ key: `file-${i}`, path }));
  const podAffinityTerm = {
    topologyKey: 'kubernetes.io/hostname',
    labelSelector: { matchLabels: { [EXTENSION_LABEL]: name } },
  };
  return {
    serviceAccountName: name,
    enableServiceLinks: false,
    terminationGracePeriodSeconds: 10,
    nodeSelector: { 'kubernetes.io/os': 'linux', ...(onlyOn && { 'kubernetes.io/hostname': onlyOn }) },
    affinity: {
      podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm }] },
    },
    securityContext: {
      runAsNonRoot: true,
      runAsUser: USER,
      runAsGroup: USER,
      seccompProfile: { type: 'RuntimeDefault' },
    },
    containers: [containerOf(name, workload)],
    volumes: [
      { name: 'code', configMap: { name: codeName, items } },
      ...(tls ? [{ name: 'tls', secret: { secretName: tlsSecretNameOf(name) } }] : []),
    ],
  };
}

/** The ConfigMap is named after its content, so a pod of the previous version keeps its own code during a rollout. */
export function workloadManifests({ name, type }: Extension, workload: Workload): ExtensionObject[] {
  const { files, tls, settings } = workload;
  const { replicas = type === 'admission' ? 2 : 1 } = settings;
  const head = (kind: string, objectName = name) => ({
    apiVersion: 'v1',
    kind,
    metadata: { name: objectName, namespace: EXTENSION_NAMESPACE },
  });
  const [labels, codeName] = [{ [EXTENSION_LABEL]: name }, `${name}.${digestOf([...files])}`];
  const data = Object.fromEntries([...files.values()].map((text, i) => [`file-${i}`, text]));
  const template = {
    metadata: { labels, ...(tls && { annotations: certificateAnnotationOf(tls) }) },
    spec: podSpecOf(name, workload, codeName),
  };
  const strategy = { rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } };
  const webhookParts = [
    { ...head('Secret', tlsSecretNameOf(name)), type: 'kubernetes.io/tls', data: tls },
    { ...head('Service'), spec: { selector: labels, ports: [{ port: 443, targetPort: podLayout.webhookPort }] } },
  ];
  return labelled(name, [
    { ...head('ConfigMap', codeName), immutable: true, data },
    ...(tls ? webhookParts : []),
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: {
        name,
        namespace: EXTENSION_NAMESPACE,
        annotations: { [SETTINGS_ANNOTATION]: JSON.stringify(settings) },
      },
      // Earlier revisions could not start, because their ConfigMaps are deleted.
      spec: { replicas, revisionHistoryLimit: 0, strategy, selector: { matchLabels: labels }, template },
    },
  ]);
}
