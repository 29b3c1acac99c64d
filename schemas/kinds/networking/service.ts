/** v1 Service. */
import { formatLabels } from '../../meta/label-selector.js';
import type { Service } from '../../meta/object.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN, STATUS_VERBS, wideColumn } from '../define-kind.js';
import type { Cell } from '../kind.js';
import { loadBalancerText, loadBalancerWarnings, serviceStatusErrors } from './load-balancer-status.js';
import { applyServiceDefaults } from './service-defaults.js';
import { changesAllocations } from './service-allocations.js';
import { carryOverService } from './service-update.js';
import { validateService, validateServiceUpdate } from './service-validation.js';
import { serviceWarnings } from './service-warnings.js';

function externalAddress({ spec, status }: Service): string {
  if (spec?.type === 'ExternalName') return spec.externalName ?? '';
  const balancers = spec?.type === 'LoadBalancer' ? loadBalancerText(status?.loadBalancer?.ingress) : '';
  const addresses = [balancers, ...(spec?.externalIPs ?? [])].filter(Boolean).join(',');
  return addresses || (spec?.type === 'LoadBalancer' ? '<pending>' : '<none>');
}

function portsOf({ spec }: Service): string {
  const ports = (spec?.ports ?? []).map(({ port, nodePort, protocol }) => {
    return nodePort ? `${port}:${nodePort}/${protocol}` : `${port}/${protocol}`;
  });
  return ports.join(',') || '<none>';
}

function cells(service: Service, nowMs: number): Cell[] {
  const { spec } = service;
  return [
    service.metadata.name,
    spec?.type ?? '',
    spec?.clusterIPs?.[0] || '<none>',
    externalAddress(service),
    portsOf(service),
    ageCell(service, nowMs),
    formatLabels(spec?.selector),
  ];
}

export const service = defineKind<Service>({
  group: '',
  version: 'v1',
  kind: 'Service',
  plural: 'services',
  shortNames: ['svc'],
  categories: ['all'],
  schema: 'io.k8s.api.core.v1.Service',
  subresources: [
    { name: 'proxy', kind: 'ServiceProxyOptions', verbs: ['create', 'delete', 'get', 'patch', 'update'] },
    { name: 'status', kind: 'Service', verbs: STATUS_VERBS },
  ],
  createOnUpdate: true,
  selectableFields: {
    'spec.clusterIP': (object: Service) => object.spec?.clusterIP ?? '',
    'spec.type': (object: Service) => object.spec?.type ?? '',
  },
  applyDefaults: applyServiceDefaults,
  prepareForCreate(object: Service) {
    object.status = { loadBalancer: {} };
    const { clusterIP, clusterIPs } = object.spec ?? {};
    // Older clients set only `clusterIP`.
    if (clusterIP && !clusterIPs?.length) object.spec = { ...object.spec, clusterIPs: [clusterIP] };
  },
  prepareForUpdate: carryOverService,
  prepareForStatusUpdate(next: Service, previous: Service) {
    next.spec = previous.spec;
  },
  needsAllocation: changesAllocations,
  validate: validateService,
  validateUpdate: validateServiceUpdate,
  validateStatusUpdate: serviceStatusErrors,
  warningsOf: serviceWarnings,
  statusWarningsOf: ({ status }: Service) => loadBalancerWarnings(status?.loadBalancer?.ingress),
  columns: [
    NAME_COLUMN,
    column('Type', 'How the service is exposed.'),
    column('Cluster-IP', 'The address of the service inside the cluster.'),
    column('External-IP', 'Addresses outside the cluster.'),
    column('Port(s)', 'The ports that the service exposes.'),
    AGE_COLUMN,
    wideColumn('Selector', 'Label selector for the pods that receive traffic.'),
  ],
  cells,
});
