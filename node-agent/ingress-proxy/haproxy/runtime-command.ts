/** A command for HAProxy's runtime API. */
export interface RuntimeCommand {
  readonly text: string;
  /** Lines that HAProxy takes verbatim, whereas a `;` in `text` would start another command. */
  readonly payload?: string;
}

/** A command with its payload must fit into one 16 kB buffer. */
export const PAYLOAD_BYTES_MAX = 15_000;
