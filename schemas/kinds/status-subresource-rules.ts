/** The update rules for kinds with a status subresource. */

/** An update of the main resource ignores the status, and an update of /status ignores the spec. */
export const STATUS_SUBRESOURCE_RULES = {
  prepareForUpdate: <T extends { status?: unknown }>(next: T, previous: T): void => {
    next.status = previous.status;
  },
  prepareForStatusUpdate: <T extends { spec?: unknown }>(next: T, previous: T): void => {
    next.spec = previous.spec;
  },
};
