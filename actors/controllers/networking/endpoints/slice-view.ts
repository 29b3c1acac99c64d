/** Views, labels and helpers for the EndpointSlices that a controller manages. */
import type { ViewSpec } from '../../../../runtime/views/view.js';
import type { EndpointSlice } from '../../../../schemas/kinds/networking/endpoint-slice.js';
import { keyOf, type ObjectKey } from '../../../../schemas/meta/object.js';

export const SLICES = 'endpointslices.discovery.k8s.io';
export const SERVICE_NAME = 'kubernetes.io/service-name';
export const MANAGED_BY = 'endpointslice.kubernetes.io/managed-by';
export const HEADLESS = 'service.kubernetes.io/headless';

export type Endpoint = NonNullable<EndpointSlice['endpoints']>[number];
export type SlicePort = NonNullable<EndpointSlice['ports']>[number];

/** Returns the key of the slice's Service. */
export const serviceOf = ({ metadata }: EndpointSlice): ObjectKey =>
  keyOf(metadata.namespace, metadata.labels?.[SERVICE_NAME] ?? '');

/** The slices managed by `manager`, except terminating ones. The `service` index uses the Service's key. */
export const slicesViewOf = (manager: string): ViewSpec<EndpointSlice> => ({
  type: SLICES,
  project(object) {
    const { labels, deletionTimestamp } = object.metadata;
    return labels?.[MANAGED_BY] === manager && !deletionTimestamp ? (object as EndpointSlice) : undefined;
  },
  indexes: { service: (slice) => [serviceOf(slice)] },
});

/** An endpoint stays in its slice as long as its identity is unchanged. */
export const identityOf = ({ addresses, hostname, targetRef }: Endpoint): string =>
  JSON.stringify([addresses, hostname, targetRef?.namespace, targetRef?.name]);
