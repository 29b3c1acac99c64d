/** The objects that every cluster has from its first start, as pure data. */
import { apiServiceObjects } from './api-service-objects.js';
import { ENFORCED } from './enforcement.js';
import { SYSTEM_PRIORITIES } from './priority-class.js';
import type { KubeObject } from '../../meta/object.js';
import { advertisedHostOf, hostOfAuthority, isWildcardHost, joinHostPort } from '../../addresses/listen-address.js';
import { DEFAULT_SERVICE_CIDR, USUAL_SERVICE_RANGE } from '../../addresses/service-ranges.js';

export interface BootstrapFacts {
  /** The cluster's CA, PEM. */
  readonly caCertificatePem: string;
  /** Where the API listens. */
  readonly apiHost: string;
  readonly apiPort: number;
  /** Where pods reach the machine, if they do. */
  readonly machineAddress?: string | undefined;
  /** Where the API listens for this machine's pods, in addition to `apiHost`. */
  readonly podListener?: { readonly address: string; readonly port: number } | undefined;
  /** The addresses of the cluster's other live gateways, which listen at the same port. */
  readonly peerAddresses?: readonly string[] | undefined;
  /** The first address of the service range: that of the Service default/kubernetes. */
  readonly serviceAddress: string;
  /** The usual one where absent. */
  readonly serviceRange?: string;
  /** Of IPv6, where Services have both families. */
  readonly serviceRange6?: string | undefined;
}

/** As a client would send it: uid, times and resourceVersion come with the create. */
export interface NewObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly [field: string]: unknown;
}

const BOOTSTRAP_NAMESPACES = ['default', 'kube-system', 'kube-public', 'kube-node-lease'] as const;

/** These can't be deleted (403). */
export const PROTECTED_NAMESPACES: readonly string[] = ['default', 'kube-system', 'kube-public'];

export const ROOT_CA_CONFIG_MAP = 'kube-root-ca.crt';
export const DEFAULT_SERVICE_ACCOUNT = 'default';

const ROOT_CA_DESCRIPTION =
  'Contains a CA bundle that can be used to verify the kube-apiserver when using internal endpoints such as the internal service IP or kubernetes.default.svc. No other usage is guaranteed across distributions of Kubernetes clusters.';

/** For each namespace. Made by a controller, which also mends it. */
export function rootCaConfigMap(namespace: string, caCertificatePem: string): NewObject {
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: {
      name: ROOT_CA_CONFIG_MAP,
      namespace,
      annotations: { 'kubernetes.io/description': ROOT_CA_DESCRIPTION },
    },
    data: { 'ca.crt': caCertificatePem },
  };
}

/** For each namespace. Made by a controller, which also mends it. */
export function defaultServiceAccount(namespace: string): NewObject {
  return { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: DEFAULT_SERVICE_ACCOUNT, namespace } };
}

function namespaceObject(name: string): NewObject {
  const labels = { 'kubernetes.io/metadata.name': name };
  const enforced = name === ENFORCED.namespace && { annotations: { [ENFORCED.annotation]: 'true' } };
  return { apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels, ...enforced } };
}

const PRIORITY_DESCRIPTIONS: Readonly<Record<string, string>> = {
  'system-cluster-critical':
    'Used for system critical pods that must run in the cluster, but can be moved to another node if necessary.',
  'system-node-critical': 'Used for system critical pods that must not be moved from their current node.',
};

function priorityClassObject(name: string): NewObject {
  return {
    apiVersion: 'scheduling.k8s.io/v1',
    kind: 'PriorityClass',
    metadata: { name },
    value: SYSTEM_PRIORITIES[name],
    description: PRIORITY_DESCRIPTIONS[name],
    preemptionPolicy: 'PreemptLowerPriority',
  };
}

function serviceCidrObject({ serviceRange: own = USUAL_SERVICE_RANGE, serviceRange6 }: BootstrapFacts): NewObject {
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'ServiceCIDR',
    metadata: { name: DEFAULT_SERVICE_CIDR },
    spec: { cidrs: serviceRange6 === undefined ? [own] : [own, serviceRange6] },
  };
}

/** A kubeconfig without users: what a joining node may know. */
function clusterInfo({ caCertificatePem, apiHost, apiPort, machineAddress }: BootstrapFacts): NewObject {
  const lines = [
    'apiVersion: v1',
    'clusters:',
    '- cluster:',
    `    certificate-authority-data: ${Buffer.from(caCertificatePem).toString('base64')}`,
    `    server: https://${joinHostPort(advertisedHostOf(apiHost, machineAddress), apiPort)}`,
    '  name: ""',
    'contexts: null',
    'current-context: ""',
    'kind: Config',
    'preferences: {}',
    'users: null',
  ];
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'cluster-info', namespace: 'kube-public' },
    data: { kubeconfig: `${lines.join('\n')}\n` },
  };
}

const SERVER_LINE = /server: https:\/\/(\S+)/;

/** Replaces the wildcard address that earlier versions wrote into cluster-info. Returns any other object unchanged. */
export function withDialableServer(existing: KubeObject, expected: NewObject): KubeObject {
  const { name, namespace } = existing.metadata;
  if (expected.kind !== 'ConfigMap' || name !== 'cluster-info' || namespace !== 'kube-public') return existing;
  const kubeconfig: string = existing['data']?.kubeconfig ?? '';
  const host = hostOfAuthority(SERVER_LINE.exec(kubeconfig)?.[1] ?? '/');
  if (host === undefined || !isWildcardHost(host)) return existing;
  const [line] = SERVER_LINE.exec((expected['data'] as { kubeconfig: string }).kubeconfig)!;
  return { ...existing, data: { ...existing['data'], kubeconfig: kubeconfig.replace(SERVER_LINE, line) } };
}

/** In the order in which they can be created; each only if it isn't there. */
export function bootstrapObjects(facts: BootstrapFacts): readonly NewObject[] {
  return [
    ...BOOTSTRAP_NAMESPACES.map(namespaceObject),
    ...Object.keys(SYSTEM_PRIORITIES).map(priorityClassObject),
    serviceCidrObject(facts),
    ...apiServiceObjects(facts),
    clusterInfo(facts),
  ];
}
