/**
 * v1 ComponentStatus. It is deprecated since v1.19, but some users still check the control plane with `kubectl get cs`.
 * Never stored.
 */
import type { IComponentStatus } from '../../api/core-v1.js';
import type { KubeObject } from '../../meta/object.js';
import { column, defineKind, NAME_COLUMN } from '../define-kind.js';
import type { InputObject } from '../input.js';

/**
 * Uses the names of Kubernetes' components. They always report healthy, because receiving a response shows that they
 * work.
 */
export const componentStatuses: readonly KubeObject[] = ['controller-manager', 'scheduler', 'etcd-0'].map((name) => ({
  kind: 'ComponentStatus',
  apiVersion: 'v1',
  metadata: { name } as KubeObject['metadata'],
  conditions: [{ type: 'Healthy', status: 'True', message: 'ok' }],
}));

export const componentStatus = defineKind<InputObject<IComponentStatus>>({
  group: '',
  version: 'v1',
  kind: 'ComponentStatus',
  plural: 'componentstatuses',
  shortNames: ['cs'],
  namespaced: false,
  stored: false,
  verbs: ['get', 'list'],
  deprecation: 'v1 ComponentStatus is deprecated in v1.19+',
  schema: 'io.k8s.api.core.v1.ComponentStatus',
  validate: () => [],
  columns: [
    NAME_COLUMN,
    column('Status', 'Whether the component is healthy.'),
    column('Message', 'The status message of the component.'),
    column('Error', 'The error of the component, if any.'),
  ],
  cells: ({ metadata, conditions = [] }) => {
    const { status, message = '', error = '' } = conditions.find(({ type }) => type === 'Healthy') ?? {};
    const text = status === undefined ? 'Unknown' : status === 'True' ? 'Healthy' : 'Unhealthy';
    return [metadata.name, text, message, error];
  },
});
