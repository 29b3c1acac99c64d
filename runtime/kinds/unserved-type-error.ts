import { StatusError } from '../../schemas/errors.js';

/**
 * The type does not exist, perhaps because its CRD was just deleted. Clients get the same 404 as for an unknown path.
 */
export class UnservedTypeError extends StatusError {
  constructor(readonly type: string) {
    super(404, 'NotFound', 'the server could not find the requested resource', {});
  }
}
