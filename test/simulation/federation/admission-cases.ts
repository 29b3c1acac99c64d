/** Cases in which the hub's policies refuse what an override produces. */
// The product imports these on first use, which would take real time in the middle of a run.
import '../../../admission/policies/mutate.js';
import '../../../admission/policies/validate.js';
import type { FederationStory } from './federation-story.js';
import type { Case } from './trap-cases.js';

const API = '/apis/admissionregistration.k8s.io/v1';

async function enforce(s: FederationStory, type: string, resource: string, spec: object, binding = {}): Promise<void> {
  const resourceRules = [
    { apiGroups: ['*'], apiVersions: ['*'], operations: ['CREATE', 'UPDATE'], resources: [resource] },
  ];
  const metadata = { name: 'rule' };
  await s.request('POST', `${API}/${type}admissionpolicies`, {
    metadata,
    spec: { matchConstraints: { resourceRules }, ...spec },
  });
  await s.request('POST', `${API}/${type}admissionpolicybindings`, {
    metadata,
    spec: { policyName: 'rule', ...binding },
  });
}

export const requireThat = (s: FederationStory, resource: string, expression: string): Promise<void> =>
  enforce(s, 'validating', resource, { validations: [{ expression }] }, { validationActions: ['Deny'] });

const forA = (kind: string, patch: object) => [{ clusters: { matchLabels: { name: 'a' } }, target: { kind }, patch }];
const isRefused = (s: FederationStory): boolean =>
  s.condition('Placement', 'default', 'Ready')?.reason === 'InvalidOverride';

export const admissionCases: Readonly<Record<string, Case>> = {
  async "an overridden workload passes the hub's policies"(s, rule) {
    const [a, b] = await s.join(10, {}, {});
    const isApproved = "object.spec.template.spec.containers.all(c, c.image != 'other')";
    await requireThat(s, 'deployments', isApproved);
    const patch = { spec: { template: { spec: { containers: [{ name: 'app', image: 'other' }] } } } };
    await s.place({ rollout: { stagesBy: 'name', order: ['b', 'a'] }, overrides: forA('Deployment', patch) });
    await s.run('Deployment', 'web');
    await s.until(rule, () => isRefused(s) && b.running('web') === 1);
    // While the first stage runs, a member without the workload gets the previous version.
    b.applyMs = 5_000;
    await s.setImage('web', 'v2');
    await s.patch('Placement', 'default', { spec: { overrides: null } });
    await s.holdsFor(30_000, rule, () => a.running('web', 'other') === 0);
    await s.patch('Placement', 'default', { spec: { overrides: forA('Deployment', patch) } });
    await s.until(rule, () => isRefused(s));
    b.applyMs = 0;
    await s.request('DELETE', `${API}/validatingadmissionpolicybindings/rule`);
    await s.untilRunning(rule, 'web', [1, 0], 'other');
    await requireThat(s, 'deployments', isApproved);
    s.hub.crash();
    await s.patch('Deployment', 'web', { spec: { replicas: 2 } });
    await s.untilRunning('a version that has been sent still scales', 'web', [2, 0], 'other');
  },

  async 'a changed object is admitted again with its overrides'(s, rule) {
    const [a, b] = await s.join(10, {}, {});
    const dataOf = ({ api }: typeof a) => api.all('ConfigMap')[0]?.['data'];
    await requireThat(s, 'configmaps', 'object.data.size() <= 2');
    await s.create('ConfigMap', 'settings', { data: { x: '1' } });
    await s.place({ overrides: forA('ConfigMap', { data: { y: '1' } }) });
    await s.until(rule, () => dataOf(a)?.y);
    await s.patch('ConfigMap', 'settings', { data: { z: '1' } });
    await s.until(rule, () => isRefused(s) && dataOf(b)?.z);
    s.expect(rule, dataOf(a), { x: '1', y: '1' });
  },

  async "an override does not undo the hub's mutations"(s, rule) {
    const [a] = await s.join(10, {});
    const dataOf = () => a.api.all('ConfigMap')[0]?.['data'];
    const jsonPatch = { expression: "[JSONPatch{op: 'add', path: '/data/tls', value: 'on'}]" };
    await enforce(s, 'mutating', 'configmaps', {
      reinvocationPolicy: 'Never',
      mutations: [{ patchType: 'JSONPatch', jsonPatch }],
    });
    await s.create('ConfigMap', 'settings', { data: { x: '1' } });
    await s.place({ overrides: forA('ConfigMap', { data: { x: '2' } }) });
    await s.until(rule, dataOf);
    await s.patch('Placement', 'default', { spec: { overrides: forA('ConfigMap', { data: { tls: 'off' } }) } });
    await s.until(rule, () => isRefused(s));
    s.expect(rule, dataOf(), { tls: 'on', x: '2' });
  },
};
