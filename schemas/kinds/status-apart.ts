/** Kinds with a status subresource: who writes which part. */

/** The object itself is written without its status, and the status without the spec. */
export const STATUS_APART = {
  prepareForUpdate: <T extends { status?: unknown }>(next: T, previous: T): void => {
    next.status = previous.status;
  },
  prepareForStatusUpdate: <T extends { spec?: unknown }>(next: T, previous: T): void => {
    next.spec = previous.spec;
  },
};
