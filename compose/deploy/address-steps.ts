/** How a deployment treats the Services with stable addresses, which a stack can do without. */
import { ServerError } from '../../client/cluster-client.js';
import { addsStableAddress } from '../../migrations/readers/compose/deploy/stable-addresses.js';
import { hasAllPorts } from '../../schemas/stacks/service-address.js';
import type { Manifest } from '../convert/conversion.js';
import type { Step } from './plan-step.js';

export const isAddressService = ({ kind, metadata }: Manifest): boolean => kind === 'Service' && hasAllPorts(metadata);

/** Whether a quota or the Service range has no room for a stable address. */
export const lacksRoom = (object: Manifest, error: unknown): error is ServerError =>
  isAddressService(object) && error instanceof ServerError && /exceeded quota|range is full/.test(error.message);

/** Whether the step only concerns a stable address, which is no change of the service. */
export const isAddressStep = (step: Step): boolean => isAddressService(step.object) || addsStableAddress(step);
