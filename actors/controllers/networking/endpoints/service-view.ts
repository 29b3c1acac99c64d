/** A view of Services, and a lookup of the Services that select a pod. */
import type { View, ViewSpec } from '../../../../runtime/views/view.js';
import { containsLabels, type Labels } from '../../../../schemas/meta/label-selector.js';
import type { Service } from '../../../../schemas/meta/object.js';
import { isBalanced } from './zone-balance.js';

/** The endpoints of a Service without a selector are managed by the user. */
export function hasSelector({ spec }: Service): boolean {
  for (const _ in spec?.selector) return true;
  return false;
}

/** Whether the Service's endpoints are derived from pods. */
export const selectsPods = (service: Service): boolean => service.spec?.type !== 'ExternalName' && hasSelector(service);

const labelIndexKey = (namespace: string, key: string, value: string): string => `${namespace}/${key}=${value}`;

/**
 * The `label` index uses one label of the selector, so that a pod's Services are found without a scan. The `balanced`
 * index lists Services with topology-aware routing under the key ''.
 */
export const servicesView: ViewSpec<Service> = {
  type: 'services',
  project: (object) => object as Service,
  indexes: {
    label(service) {
      if (!selectsPods(service)) return [];
      const [[key, value] = ['', '']] = Object.entries(service.spec!.selector!);
      return [labelIndexKey(service.metadata.namespace ?? '', key, value)];
    },
    balanced: (service) => (isBalanced(service) ? [''] : []),
  },
};

export function* servicesOf(services: View<Service>, namespace: string, labels: Labels = {}): Iterable<Service> {
  for (const key in labels) {
    for (const service of services.by('label', labelIndexKey(namespace, key, labels[key]!)))
      if (containsLabels(service.spec!.selector, labels)) yield service;
  }
}

/** Whether the Service has no cluster IP. DNS then returns the addresses of its pods. */
export const isHeadless = ({ spec }: Service): boolean => !spec?.clusterIP || spec.clusterIP === 'None';
