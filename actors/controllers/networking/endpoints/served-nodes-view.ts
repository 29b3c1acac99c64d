/** A view of the nodes on which each Service has ready endpoints. */
import type { ViewSpec } from '../../../../runtime/views/view.js';
import type { EndpointSlice } from '../../../../schemas/kinds/networking/endpoint-slice.js';
import type { ObjectKey } from '../../../../schemas/meta/object.js';
import { serviceOf, SLICES } from './slice-view.js';

/** The nodes of one slice's ready endpoints. */
export interface ServedNodes {
  readonly service: ObjectKey;
  readonly nodes: readonly string[];
}

/** The `service` index uses the Service's key. */
export const servedNodesView: ViewSpec<ServedNodes> = {
  type: SLICES,
  project(object) {
    const slice = object as EndpointSlice;
    const ready = (slice.endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false);
    return { service: serviceOf(slice), nodes: [...new Set(ready.flatMap(({ nodeName }) => nodeName ?? []))] };
  },
  indexes: { service: ({ service }) => [service] },
};
