/** How the stack commands report. All texts may contain anything from the file or the cluster. */

/** A failure whose `details`, such as refusals or a container's log, are printed before the one-line message. */
export class StackError extends Error {
  constructor(
    message: string,
    readonly details: readonly string[] = [],
  ) {
    super(message);
  }
}

export interface Reporter {
  progress(line: string): void;
  warn(line: string): void;
}
