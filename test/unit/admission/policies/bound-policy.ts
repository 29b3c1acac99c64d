/** Helpers that create admission policies for ConfigMaps through the API. */
import type { ApiStage } from '../../../harness/stage/api-stage.js';

export const MAPS = '/api/v1/namespaces/default/configmaps';

export const aRule = (some: object = {}) => ({
  operations: ['CREATE', 'UPDATE'],
  apiGroups: [''],
  apiVersions: ['v1'],
  resources: ['configmaps'],
  ...some,
});

export const aMap = (name: string, data: object = {}, labels: object = {}) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, labels },
  data,
});

export interface Rules {
  readonly kind: 'MutatingAdmissionPolicy' | 'ValidatingAdmissionPolicy';
  readonly spec: object;
  readonly binding?: object;
  readonly name?: string;
}

export const pathOf = (kind: Rules['kind']) =>
  `/apis/admissionregistration.k8s.io/v1/${kind.toLowerCase().replace(/y$/, 'ies')}`;
export const bindingsOf = (kind: Rules['kind']) =>
  `/apis/admissionregistration.k8s.io/v1/${kind.toLowerCase()}bindings`;

/** Creates a policy and a binding with the same name. */
export async function bindPolicy(api: ApiStage, { kind, spec, binding, name = 'p' }: Rules): Promise<void> {
  const matchConstraints = { resourceRules: [aRule()] };
  const policy = { apiVersion: 'admissionregistration.k8s.io/v1', kind, metadata: { name } };
  await api.ok('POST', pathOf(kind), { ...policy, spec: { matchConstraints, ...spec } });
  const bound = { policyName: name, ...binding };
  await api.ok('POST', bindingsOf(kind), { ...policy, kind: `${kind}Binding`, spec: bound });
}
