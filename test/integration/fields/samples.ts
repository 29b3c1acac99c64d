/** Valid values for fields whose schema does not describe one. Every reference names a fixture, `x`. */
import { minimalObjects } from '../../harness/fixtures/minimal-objects.js';
import { type Field, TEAM } from './writable-fields.js';

const TIME = '2026-01-01T00:00:00';
const named = { name: 'x' };
const selector = { matchLabels: { app: 'x' } };
const backend = { service: { name: 'x', port: { number: 80 } } };
const claim = minimalObjects['persistentvolumeclaims']!['spec'];
const route = { parentRefs: [named], rules: [{ backendRefs: [{ name: 'x', port: 80 }] }] };
const listeners = [{ name: 'x', port: 80, protocol: 'HTTP' }];
const target = { type: 'AverageValue', averageValue: '1' };
const devices = { requests: [{ name: 'x', exactly: { deviceClassName: 'x' } }] };
const event = { eventTime: `${TIME}.000000Z`, reportingInstance: 'x', action: 'x', reason: 'x', type: 'Warning' };
const eventSubject = { kind: 'Pod', name: 'x', namespace: TEAM };

/** These replace the minimal objects, so that controllers have something to do. */
const OBJECTS: Readonly<Record<string, object>> = {
  events: { ...event, reportingComponent: 'x', involvedObject: eventSubject },
  'events.events.k8s.io': { ...event, reportingController: 'x', regarding: eventSubject },
  services: { spec: { selector: { app: 'x' }, ports: [{ name: 'x', port: 80 }] } },
  'poddisruptionbudgets.policy': { spec: { selector } },
  'resourceclaims.resource.k8s.io': { spec: { devices } },
  'resourceclaimtemplates.resource.k8s.io': { spec: { spec: { devices } } },
};

/** A key lists ends of paths. The longest match wins. */
const VALUES: Readonly<Record<string, unknown>> = {
  apiVersion: 'v1',
  'metadata.namespace': TEAM,
  'ownerReferences.0': { apiVersion: 'example.test/v1', kind: 'X', name: 'x', uid: 'x' },
  'finalizers.0 signerName matchAttribute distinctAttribute managedBy loadBalancerClass': 'example.test/x',
  'managedFields.0': { manager: 'x', operation: 'Update', apiVersion: 'v1', fieldsType: 'FieldsV1', fieldsV1: {} },
  'mountPath devicePath hostPath.path nfs.path path.value replaceFullPath replacePrefixMatch': '/x',
  'ip nameservers.0 externalIPs.0 addresses.0.value': '192.0.2.1',
  'cidr loadBalancerSourceRanges.0': '192.0.2.0/24',
  'except.0': '192.0.2.0/30',
  'matchExpressions.0': { key: 'app', operator: 'In', values: ['x'] },
  'matchFields.0': { key: 'metadata.name', operator: 'In', values: ['x'] },
  'labelSelector jobs.spec.selector': selector,
  'podAffinityTerm requiredDuringSchedulingIgnoredDuringExecution.0': { topologyKey: 'x', labelSelector: selector },
  'initContainers.0': { name: 'x', image: 'x', restartPolicy: 'Always' },
  'livenessProbe readinessProbe startupProbe postStart preStop': { exec: { command: ['x'] } },
  valueFrom: { fieldRef: { fieldPath: 'metadata.name' } },
  'downwardAPI.items.0': { path: 'x', fieldRef: { fieldPath: 'metadata.name' } },
  resourceFieldRef: { containerName: 'c', resource: 'limits.cpu' },
  'envFrom.0': { configMapRef: named },
  'configMapKeyRef secretKeyRef': { name: 'x', key: 'a' },
  'configMap configMapRef secretRef nodePublishSecretRef sources.0.secret imagePullSecrets.0': named,
  'volumes.0.secret': { secretName: 'x' },
  'volumes.0.image': { reference: 'x' },
  ephemeral: { volumeClaimTemplate: { spec: claim } },
  'volumeClaimTemplates.0': { metadata: named, spec: claim },
  'dataSource dataSourceRef': { kind: 'PersistentVolumeClaim', name: 'x' },
  fc: { wwids: ['x'] },
  flocker: { datasetName: 'x' },
  iqn: 'iqn.2026-01.test.example:x',
  diskURI: 'https://example.test/x',
  registry: 'x:1',
  scaleIO: { gateway: 'x', system: 'x', volumeName: 'x', secretRef: named },
  storageos: { volumeName: 'x' },
  clusterTrustBundle: { signerName: 'example.test/x', path: 'x' },
  podCertificate: { signerName: 'example.test/x', keyType: 'ED25519', keyPath: 'x' },
  'expirationSeconds maxExpirationSeconds': 3600,
  'limits resources.requests overhead': { cpu: '1' },
  'resizePolicy.0': { resourceName: 'cpu', restartPolicy: 'NotRequired' },
  'restartPolicyRules.0': { action: 'Restart', exitCodes: { operator: 'In', values: [1] } },
  'seccompProfile appArmorProfile': { type: 'Localhost', localhostProfile: 'x' },
  'resourceClaims.0': { name: 'x', resourceClaimTemplateName: 'x' },
  'tolerations.0': { key: 'x', operator: 'Equal', effect: 'NoExecute' },
  'options.0 secrets.0': named,
  'ipFamilies.0': 'IPv4',
  'dryRun.0': 'All',
  userAnnotations: { 'example.test/x': 'x' },
  'replicationcontrollers.spec.selector': { app: 'x' },
  'httproutes.spec.rules.0.matches.0.path': { type: 'RegularExpression', value: '/x' },
  'os.name': 'linux',
  timeZone: 'UTC',
  'podFailurePolicy.rules.0': { action: 'Ignore', onExitCodes: { operator: 'In', values: [1] } },
  'successPolicy.rules.0': { succeededIndexes: '0' },
  'metrics.0': { type: 'Resource', resource: { name: 'cpu', target } },
  'containerResource.target external.target object.target pods.target': target,
  'containerResource.name': 'cpu',
  'policies.0.type': 'Pods',
  'paths.0': { path: '/x', pathType: 'Prefix', backend },
  'ingresses.spec.rules.0': { host: 'x', http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } },
  'ingress.0.from.0 egress.0.to.0': { podSelector: selector },
  'selectors.0': { cel: { expression: 'true' } },
  'constraints.0': { matchAttribute: 'example.test/x' },
  'devices.config.0': { opaque: { driver: 'example.test', parameters: {} } },
  series: { count: 2, lastObservedTime: event.eventTime },
  boundObjectRef: { apiVersion: 'v1', kind: 'Secret', name: 'x' },
  'gateways.spec': { gatewayClassName: 'troupe', listeners },
  'listenersets.spec': { parentRef: named, listeners },
  'listeners.0.tls': { certificateRefs: [named] },
  'httproutes.spec': { ...route, rules: [{}] },
  'grpcroutes.spec tcproutes.spec udproutes.spec': route,
  'tlsroutes.spec': { ...route, hostnames: ['x.test'] },
  'filters.0': { type: 'RequestHeaderModifier', requestHeaderModifier: {} },
  'backendRef backendRefs.0': { name: 'x', port: 80 },
  'requestRedirect.path urlRewrite.path': { type: 'ReplaceFullPath', replaceFullPath: '/x' },
  'grpcroutes.spec.rules.0.matches.0.method': { service: 'x' },
  'allowOrigins.0 uri': 'https://x.test',
  'request backendRequest timeout': '1s',
  'spec.validation': { hostname: 'x', wellKnownCACertificates: 'System' },
  'subjectAltNames.0': { type: 'Hostname', hostname: 'x' },
  'helmcharts.spec': { serviceAccountName: 'x', chartContent: 'eA==' },
  'placements.spec': { sites: {} },
  'overrides.0': { target: { kind: 'ConfigMap', name: 'x' }, patch: { data: { a: '2' } } },
};

/** Siblings that some fields need, or exclude. */
export const COMPANIONS: readonly Readonly<Record<string, unknown>>[] = [
  { type: 'LoadBalancer' },
  { type: 'ExternalName' },
  { sessionAffinity: 'ClientIP' },
  { protocol: 'HTTPS' },
  { restartPolicy: 'Always' },
  { completionMode: 'Indexed', completions: 2, backoffLimitPerIndex: 1 },
  { labelSelector: selector },
  { manualSelector: true },
  { lun: 1 },
];

const BY_END = new Map(Object.entries(VALUES).flatMap(([ends, value]) => ends.split(' ').map((end) => [end, value])));
const BY_TYPE: Readonly<Record<string, unknown>> = {
  Time: `${TIME}Z`,
  MicroTime: event.eventTime,
  'date-time': `${TIME}Z`,
  byte: 'eA==',
  string: 'x',
  boolean: true,
};

export function objectSample(type: string): object | undefined {
  const object = OBJECTS[type] ?? minimalObjects[type];
  // Every pod gets a volume, which mounts can name.
  const text = JSON.stringify({ ...object, status: undefined });
  return object && JSON.parse(text.replace('"containers":', '"volumes":[{"name":"x"}],"containers":'));
}

export function sampleOf(field: Field): unknown {
  const {
    schema,
    children,
    parent,
    target: { type, subresource },
  } = field;
  const whole = parent || subresource ? undefined : objectSample(type);
  if (whole) return whole;
  const steps = field.path.split(/[./]/);
  const listed = steps.map((_, i) => BY_END.get(steps.slice(i).join('.'))).find((value) => value !== undefined);
  if (listed !== undefined && (typeof listed === 'object') === (schema.type === 'object')) return listed;
  if (schema.items) return [sampleOf(children[0]!)];
  if (schema.additionalProperties) return { x: sampleOf(children.at(-1)!) };
  if (schema.type === 'object') {
    const needed = children.filter(
      ({ step }) => schema.required?.includes(String(step)) || (!parent && step === 'spec'),
    );
    return Object.fromEntries(needed.map((child) => [child.step, sampleOf(child)]));
  }
  const names = [schema.$ref?.split('.').at(-1), schema.format, schema.type];
  const typed = names.map((name) => BY_TYPE[name ?? '']).find(Boolean);
  return schema.default || schema.enum?.[0] || typed || schema.minimum || 1;
}
