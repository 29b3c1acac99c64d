/** The objects that are created when a cluster first starts, as plain data. */
import { apiServiceObjects } from './api-service-objects.js';
import { ENFORCED } from './enforcement.js';
import { SYSTEM_PRIORITIES } from './priority-class.js';
import { advertisedHostOf, joinHostPort } from '../../addresses/listen-address.js';
import { DEFAULT_SERVICE_CIDR, DEFAULT_SERVICE_RANGE } from '../../addresses/service-ranges.js';

export interface BootstrapConfig {
  /** The cluster's CA certificate in PEM. */
  readonly caCertificatePem: string;
  /** The address that the API listens on. */
  readonly apiHost: string;
  readonly apiPort: number;
  /** The address at which pods reach the machine, if they can. */
  readonly machineAddress?: string | undefined;
  /** Where the API listens for this machine's pods, in addition to `apiHost`. */
  readonly podListener?: { readonly address: string; readonly port: number } | undefined;
  /** The addresses of the cluster's other live gateways, which listen at the same port. */
  readonly peerAddresses?: readonly string[] | undefined;
  /** The IP of the Service default/kubernetes, which is the first address of the Service CIDR. */
  readonly serviceAddress: string;
  /** The Service CIDR; the default one if absent. */
  readonly serviceRange?: string;
  /** The IPv6 Service CIDR of a dual-stack cluster. */
  readonly serviceRange6?: string | undefined;
}

/** An object as a client would send it. The create adds uid, timestamps and resourceVersion. */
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

/** A controller creates this in every namespace and repairs it. */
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

/** A controller creates this in every namespace and recreates it if it is deleted. */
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

function serviceCidrObject({ serviceRange: own = DEFAULT_SERVICE_RANGE, serviceRange6 }: BootstrapConfig): NewObject {
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'ServiceCIDR',
    metadata: { name: DEFAULT_SERVICE_CIDR },
    spec: { cidrs: serviceRange6 === undefined ? [own] : [own, serviceRange6] },
  };
}

/** A kubeconfig without credentials: the public information for a joining node. */
function clusterInfo({ caCertificatePem, apiHost, apiPort, machineAddress }: BootstrapConfig): NewObject {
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

/** Returns the objects in creation order. Each is to be created only if it does not exist. */
export function bootstrapObjects(facts: BootstrapConfig): readonly NewObject[] {
  return [
    ...BOOTSTRAP_NAMESPACES.map(namespaceObject),
    ...Object.keys(SYSTEM_PRIORITIES).map(priorityClassObject),
    serviceCidrObject(facts),
    ...apiServiceObjects(facts),
    clusterInfo(facts),
  ];
}
