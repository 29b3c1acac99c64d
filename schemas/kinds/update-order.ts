/** Orders the validation errors of an update as Kubernetes does. */
import type { FieldError } from '../errors.js';

/**
 * For kinds where Kubernetes lists errors about the object before errors about the change. The object is validated here
 * only if the change is rejected; otherwise the caller validates it.
 */
export const withObjectErrorsFirst =
  <T>(validate: (object: T) => FieldError[], validateChange: (next: T, previous: T) => FieldError[]) =>
  (next: T, previous: T): FieldError[] => {
    const errors = validateChange(next, previous);
    return errors.length > 0 ? [...validate(next), ...errors] : errors;
  };
