import { aCertificateRequest } from './certificate-request.js';
import { FIXED_STUB } from './fixed-certificates.js';
import { FIXED_CA } from '../../simulator/cluster/stand-ins.js';

interface MinimalObject {
  readonly metadata?: { readonly name: string };
  readonly [field: string]: unknown;
}

const podTemplate = {
  metadata: { labels: { app: 'x' } },
  spec: { containers: [{ name: 'c', image: 'example.test/app:1' }] },
};
const selector = { matchLabels: { app: 'x' } };
const jobSpec = { template: { spec: { ...podTemplate.spec, restartPolicy: 'Never' } } };
const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'x' };
const condition = { type: 'Odd', status: 'True', reason: 'x', message: '', lastTransitionTime: '2026-01-01T00:00:00Z' };

const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'x' };
const webhook = {
  name: 'a.example.test',
  clientConfig: { url: 'https://a.example.test' },
  sideEffects: 'None',
  admissionReviewVersions: ['v1'],
};
const ruleOfConfigMaps = { operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['configmaps'] };
const matchConstraints = { resourceRules: [ruleOfConfigMaps] };
const mutation = {
  patchType: 'JSONPatch',
  jsonPatch: { expression: `[JSONPatch{op: 'test', path: '/kind', value: 'x'}]` },
};

/**
 * A small valid object of each stored kind, by resource type. It omits apiVersion, kind, the namespace, and the name
 * unless that is constrained. `status` is for the status subresource, since a create drops it. Add an entry for each
 * new kind: every-kind.test.ts requires it.
 */
export const minimalObjects: Readonly<Record<string, MinimalObject>> = {
  configmaps: { data: { a: '1' } },
  events: { involvedObject: { namespace: 'default' } },
  namespaces: { status: { phase: 'Active', conditions: [{ type: 'Odd', status: 'True' }] } },
  limitranges: { spec: { limits: [{ type: 'Container', max: { cpu: '1' } }] } },
  nodes: { status: { capacity: { cpu: '1' } } },
  persistentvolumeclaims: {
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
    status: { phase: 'Bound' },
  },
  persistentvolumes: {
    spec: { accessModes: ['ReadWriteOnce'], capacity: { storage: '1Gi' }, hostPath: { path: '/data' } },
    status: { phase: 'Available' },
  },
  pods: { spec: podTemplate.spec, status: { phase: 'Running' } },
  podtemplates: { template: podTemplate },
  replicationcontrollers: { spec: { template: podTemplate }, status: { replicas: 1 } },
  resourcequotas: { spec: { hard: { pods: '1' } }, status: { hard: { pods: '1' }, used: { pods: '0' } } },
  secrets: {},
  serviceaccounts: {},
  services: { spec: { ports: [{ port: 80 }] }, status: { conditions: [{ type: 'Odd', status: 'True' }] } },
  'deployments.apps': { spec: { selector, template: podTemplate }, status: { replicas: 1 } },
  'controllerrevisions.apps': { data: {}, revision: 1 },
  'daemonsets.apps': { spec: { selector, template: podTemplate }, status: { numberReady: 1 } },
  'statefulsets.apps': { spec: { selector, template: podTemplate, serviceName: 'x' }, status: { replicas: 1 } },
  'replicasets.apps': { spec: { selector, template: podTemplate }, status: { replicas: 1 } },
  'horizontalpodautoscalers.autoscaling': { spec: { scaleTargetRef, maxReplicas: 2 }, status: { desiredReplicas: 2 } },
  'cronjobs.batch': {
    spec: { schedule: '@daily', jobTemplate: { spec: jobSpec } },
    status: { active: [{ name: 'a' }] },
  },
  'jobs.batch': { spec: jobSpec, status: { active: 1 } },
  'poddisruptionbudgets.policy': { spec: { minAvailable: 1 }, status: { currentHealthy: 1 } },
  'certificatesigningrequests.certificates.k8s.io': {
    spec: { request: aCertificateRequest('x'), signerName: 'example.test/x', usages: ['client auth'] },
    status: { conditions: [{ type: 'Failed', status: 'True' }] },
  },
  'clustertrustbundles.certificates.k8s.io': { spec: { trustBundle: FIXED_CA } },
  'podcertificaterequests.certificates.k8s.io': {
    spec: {
      signerName: 'example.test/x',
      podName: 'x',
      podUID: 'p',
      serviceAccountName: 'default',
      serviceAccountUID: 's',
      nodeName: 'n',
      nodeUID: 'n',
      stubPKCS10Request: FIXED_STUB,
    },
    status: { conditions: [{ ...condition, type: 'Denied' }] },
  },
  'storageversionmigrations.storagemigration.k8s.io': {
    spec: { resource: { group: 'example.test', resource: 'things' } },
    status: { conditions: [condition] },
  },
  'clusterrolebindings.rbac.authorization.k8s.io': { roleRef },
  'clusterroles.rbac.authorization.k8s.io': {},
  'rolebindings.rbac.authorization.k8s.io': { roleRef },
  'roles.rbac.authorization.k8s.io': {},
  'csidrivers.storage.k8s.io': {},
  'csinodes.storage.k8s.io': { spec: { drivers: [{ name: 'csi.example.test', nodeID: 'n' }] }, status: {} },
  'csistoragecapacities.storage.k8s.io': { storageClassName: 'x' },
  'storageclasses.storage.k8s.io': { provisioner: 'csi.example.test' },
  'volumeattachments.storage.k8s.io': {
    spec: { attacher: 'csi.example.test', nodeName: 'n', source: { persistentVolumeName: 'x' } },
    status: { attached: true },
  },
  'volumeattributesclasses.storage.k8s.io': { driverName: 'csi.example.test', parameters: { iops: '1' } },
  'priorityclasses.scheduling.k8s.io': { value: 1 },
  'leases.coordination.k8s.io': {},
  endpoints: {},
  'endpointslices.discovery.k8s.io': { addressType: 'IPv4', endpoints: [] },
  'ingressclasses.networking.k8s.io': { spec: { controller: 'example.test/x' } },
  'ingresses.networking.k8s.io': {
    spec: { defaultBackend: { service: { name: 'x', port: { number: 80 } } } },
    status: { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } },
  },
  'ipaddresses.networking.k8s.io': {
    metadata: { name: '192.0.2.1' },
    spec: { parentRef: { resource: 'services', namespace: 'default', name: 'x' } },
  },
  'networkpolicies.networking.k8s.io': { spec: { podSelector: {} } },
  'servicecidrs.networking.k8s.io': {
    spec: { cidrs: ['192.0.2.0/24'] },
    status: { conditions: [condition] },
  },
  'runtimeclasses.node.k8s.io': { handler: 'x' },
  'flowschemas.flowcontrol.apiserver.k8s.io': {
    spec: { priorityLevelConfiguration: { name: 'x' } },
    status: { conditions: [{ type: 'Dangling', status: 'True' }] },
  },
  'prioritylevelconfigurations.flowcontrol.apiserver.k8s.io': {
    spec: { type: 'Limited', limited: { limitResponse: { type: 'Reject' } } },
    status: { conditions: [{ type: 'Odd', status: 'True' }] },
  },
  'apiservices.apiregistration.k8s.io': {
    metadata: { name: 'v1.example.test' },
    spec: { group: 'example.test', version: 'v1', groupPriorityMinimum: 1, versionPriority: 1 },
    status: { conditions: [{ type: 'Odd', status: 'True' }] },
  },
  'customresourcedefinitions.apiextensions.k8s.io': {
    metadata: { name: 'shops.example.test' },
    spec: {
      group: 'example.test',
      scope: 'Namespaced',
      names: { plural: 'shops', kind: 'Shop' },
      versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }],
    },
    status: { storedVersions: ['v1'] },
  },
  'mutatingadmissionpolicies.admissionregistration.k8s.io': {
    spec: { matchConstraints, mutations: [mutation], reinvocationPolicy: 'Never' },
  },
  'mutatingadmissionpolicybindings.admissionregistration.k8s.io': { spec: { policyName: 'x' } },
  'mutatingwebhookconfigurations.admissionregistration.k8s.io': { webhooks: [webhook] },
  'validatingadmissionpolicies.admissionregistration.k8s.io': {
    spec: { matchConstraints, validations: [{ expression: 'true' }] },
    status: { observedGeneration: 1 },
  },
  'validatingadmissionpolicybindings.admissionregistration.k8s.io': {
    spec: { policyName: 'x', validationActions: ['Deny'] },
  },
  'validatingwebhookconfigurations.admissionregistration.k8s.io': { webhooks: [webhook] },
  'deviceclasses.resource.k8s.io': { spec: {} },
  'devicetaintrules.resource.k8s.io': {
    spec: { taint: { key: 'example.test/x', effect: 'NoSchedule' } },
    status: { conditions: [condition] },
  },
  'resourceclaims.resource.k8s.io': { spec: {}, status: { allocation: { devices: {} } } },
  'resourceclaimtemplates.resource.k8s.io': { spec: { spec: {} } },
  'resourceslices.resource.k8s.io': {
    spec: { driver: 'gpu.example.test', nodeName: 'n', pool: { name: 'n', generation: 1, resourceSliceCount: 1 } },
  },
};
