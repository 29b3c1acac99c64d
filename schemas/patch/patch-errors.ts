/** The errors for patches that do not apply, matching kube-apiserver's. */
import { BadRequestError, StatusError } from '../errors.js';

/**
 * A well-formed patch that does not apply to the object (422). Kubernetes hides the detail; it is kept in `cause` for
 * logs.
 */
export class UnprocessablePatchError extends StatusError {
  constructor(detail: string) {
    super(422, 'Invalid', 'the server rejected our request due to an error in our request', {});
    this.cause = detail;
  }
}

/** A `test` operation in a JSON patch failed. */
export class PatchTestError extends UnprocessablePatchError {}

/** An invalid strategic merge patch, for which Kubernetes returns 500. */
export class StrategicPatchError extends BadRequestError {}
