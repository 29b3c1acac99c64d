/** A view of complete Endpoints, so that controllers can compare the desired content with the stored one. */
import type { IEndpoints } from '../../../../schemas/api/core-v1.js';
import type { ViewSpec } from '../../../../runtime/views/view.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';

export const ENDPOINTS = 'endpoints';

export type Endpoints = Omit<IEndpoints, 'metadata'> & KubeObject;

export const endpointsView: ViewSpec<Endpoints> = { type: ENDPOINTS, project: (object) => object as Endpoints };

/** Older clients use Endpoints without a Service as leader election locks. */
export const isElection = ({ metadata }: Endpoints): boolean =>
  metadata.annotations?.['control-plane.alpha.kubernetes.io/leader'] !== undefined;
