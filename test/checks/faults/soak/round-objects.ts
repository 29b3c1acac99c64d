/** An object of every built-in kind, of a new custom kind, and of four bundled kinds. */
import { kinds } from '../../../../schemas/kind-registry.js';
import { TEST_IMAGE } from '../../../harness/cluster/images.js';
import { minimalObjects } from '../../../harness/fixtures/minimal-objects.js';

export interface RoundObject {
  readonly collection: string;
  readonly body: { readonly kind: string; readonly metadata: { readonly name: string } };
}

/** What replaces parts of the minimal objects, so that containers run, controllers have work and names are new. */
function overridesOf(round: number, name: string, namespace: string): Readonly<Record<string, object>> {
  const selectorOf = (app: string) => ({ matchLabels: { app: `${name}-${app}` } });
  const template = (app: string, script: string, more: object = {}) => ({
    metadata: { labels: selectorOf(app).matchLabels },
    spec: {
      terminationGracePeriodSeconds: 1,
      containers: [{ name: 'c', image: TEST_IMAGE, command: ['sh', '-c', script] }],
      ...more,
    },
  });
  const pending = (app: string) => ({
    selector: selectorOf(app),
    template: template(app, 'true', { nodeSelector: { absent: name } }),
  });
  const volumes = [
    { name: 'a', configMap: { name } },
    { name: 'b', secret: { secretName: name } },
  ];
  const job = { ttlSecondsAfterFinished: 86_400, template: template('job', 'echo done', { restartPolicy: 'Never' }) };
  const group = `${name}.example.test`;
  const inGroup = (type: string, first: string, own: string) => ({
    [type]: {
      metadata: { name: `${first}.${own}` },
      spec: { ...(minimalObjects[type]!['spec'] as object), group: own },
    },
  });
  return {
    pods: { spec: template('pod', 'echo up; exec sleep 3600', { volumes }).spec },
    'deployments.apps': { spec: { selector: selectorOf('web'), template: template('web', 'exec httpd -f') } },
    'jobs.batch': { spec: job },
    'cronjobs.batch': { spec: { schedule: '@yearly', jobTemplate: { spec: job } } },
    'daemonsets.apps': { spec: pending('daemon') },
    'replicasets.apps': { spec: pending('replica') },
    'statefulsets.apps': { spec: pending('set') },
    replicationcontrollers: { spec: { template: pending('controller').template } },
    services: { spec: { type: 'NodePort', selector: selectorOf('web').matchLabels, ports: [{ port: 80 }] } },
    endpoints: { metadata: { name: `${name}-manual` } },
    events: { involvedObject: { namespace, name } },
    limitranges: { spec: { limits: [{ type: 'PersistentVolumeClaim', max: { storage: '1Ti' } }] } },
    resourcequotas: { spec: { hard: { pods: '100' } } },
    'poddisruptionbudgets.policy': { spec: { minAvailable: 1, selector: selectorOf('web') } },
    'ipaddresses.networking.k8s.io': { metadata: { name: `2001:db8::${round.toString(16)}` } },
    ...inGroup('apiservices.apiregistration.k8s.io', 'v1', `api.${group}`),
    ...inGroup('customresourcedefinitions.apiextensions.k8s.io', 'shops', group),
  };
}

/** In the order of creation. Each has the name `soak-ROUND`, unless its kind constrains that. */
export function roundObjects(round: number, namespace: string): RoundObject[] {
  const name = `soak-${round}`;
  const overrides = overridesOf(round, name, namespace);
  const objectOf = (apiVersion: string, kind: string, plural: string, namespaced: boolean, fields: object) => ({
    collection: `/${apiVersion === 'v1' ? 'api' : 'apis'}/${apiVersion}${namespaced ? `/namespaces/${namespace}` : ''}/${plural}`,
    body: { apiVersion, kind, metadata: { name }, ...fields },
  });
  const builtIn = [...new Set(['namespaces', ...Object.keys(minimalObjects)])].map((type) => {
    const { group, version, kind, plural, namespaced } = kinds.find((one) => one.type === type)!;
    // The minimal objects refer to each other as `x`. Policies stay unbound, because they would reject writes.
    const minimal: object = JSON.parse(
      JSON.stringify({ ...minimalObjects[type], status: undefined }).replaceAll('"x"', `"${name}"`),
    );
    const fields = {
      ...(type.includes('admissionpolicybindings') ? minimalObjects[type] : minimal),
      ...overrides[type],
    };
    return objectOf(group ? `${group}/${version}` : version, kind, plural, namespaced, fields);
  });
  const gateway = { gatewayClassName: 'troupe', listeners: [{ name, port: 80, protocol: 'HTTP' }] };
  const route = { parentRefs: [{ name }], rules: [{ backendRefs: [{ name, port: 80 }] }] };
  return [
    ...builtIn,
    objectOf('gateway.networking.k8s.io/v1', 'Gateway', 'gateways', true, { spec: gateway }),
    objectOf('gateway.networking.k8s.io/v1', 'HTTPRoute', 'httproutes', true, { spec: route }),
    objectOf('troupe.dev/v1', 'Site', 'sites', false, { spec: {} }),
    objectOf('scheduling.troupe.dev/v1', 'ScoringPolicy', 'scoringpolicies', false, {
      spec: { podSelector: {}, validForSeconds: 900 },
    }),
    objectOf(`${name}.example.test/v1`, 'Shop', 'shops', true, {}),
  ];
}
