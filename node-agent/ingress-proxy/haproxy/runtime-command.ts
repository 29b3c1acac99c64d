/** What HAProxy is told while it runs. */
export interface RuntimeCommand {
  readonly text: string;
  /** Lines; HAProxy takes them as they are, while a `;` in the text would begin another command. */
  readonly payload?: string;
}

/** HAProxy takes a command with all its lines only where they fit into one buffer, which has 16 kB. */
export const PAYLOAD_BYTES_MAX = 15_000;
