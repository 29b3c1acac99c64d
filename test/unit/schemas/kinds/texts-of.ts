import type { FieldError } from '../../../../schemas/errors.js';

/** Formats field errors as they appear in an API error message. */
export const textsOf = (errors: readonly FieldError[] = []): string[] =>
  errors.map(({ field, message }) => `${field}: ${message}`);
