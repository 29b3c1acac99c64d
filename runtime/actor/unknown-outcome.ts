/** The error for a request whose outcome is unknown. */
import type { Ask } from '../../bus/bus.js';
import { ServiceUnavailableError, type StatusError, TimeoutError } from '../../schemas/errors.js';
import { isReadOnlyRequest } from '../../schemas/messages/resource.js';

/** Returns a 504, which clients do not retry. A request that writes nothing gets a 503, which they do retry. */
export const unknownOutcome = ({ address, method, message }: Ask): StatusError =>
  isReadOnlyRequest(method, message)
    ? new ServiceUnavailableError(`${address} is not responding`)
    : new TimeoutError(`${address}: it is unknown whether ${method} took effect`);
