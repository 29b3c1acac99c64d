/** How a deployment treats the Services with stable addresses, which a stack can do without. */
import { ServerError } from '../../client/cluster-client.js';
import { hasAllPorts, SINGLE_REPLICA } from '../../schemas/stacks/service-address.js';
import type { Manifest } from '../convert/conversion.js';
import type { Step } from './plan-step.js';

export const isAddressService = ({ kind, metadata }: Manifest): boolean => kind === 'Service' && hasAllPorts(metadata);

/** Whether a quota or the Service range has no room for a stable address. */
export const lacksRoom = (object: Manifest, error: unknown): error is ServerError =>
  isAddressService(object) && error instanceof ServerError && /exceeded quota|range is full/.test(error.message);

/** Whether the step only adds what an earlier release did not write, which is no change of the service. */
export const isRetrofit = ({ object, live }: Step): boolean =>
  isAddressService(object) ||
  (object.metadata.annotations?.[SINGLE_REPLICA] !== undefined &&
    live !== undefined &&
    live.metadata.annotations?.[SINGLE_REPLICA] === undefined);
