/** The order of errors about an update. */
import type { FieldError } from '../errors.js';

/** For kinds whose errors about the object come before those about the change in Kubernetes. The object is validated here only if the change is refused; otherwise the caller does it anyway. */
export const judgedFirst =
  <T>(validate: (object: T) => FieldError[], validateChange: (next: T, previous: T) => FieldError[]) =>
  (next: T, previous: T): FieldError[] => {
    const errors = validateChange(next, previous);
    return errors.length > 0 ? [...validate(next), ...errors] : errors;
  };
