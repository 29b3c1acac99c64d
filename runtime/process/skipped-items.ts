/**
 * Lets one item of a loop that namespaces share fail alone. Like uncaught exceptions, skipped items have one handler
 * per process, which counts and names them.
 */

/** `loop` becomes a metric's label, so it comes from a bounded set. `item` names the object. */
export type SkipHandler = (loop: string, item: string, error: Error) => void;

let handler: SkipHandler | undefined;

export function handleSkippedItems(next: SkipHandler | undefined): void {
  handler = next;
}

/**
 * Reports an item that is left out. `cause` is a text if that is expected, as for a limit, and otherwise what was
 * thrown. Without a handler, that is thrown again, so that tests and simulations hide no defect.
 */
export function skipItem(loop: string, item: string, cause: unknown): undefined {
  if (!handler && typeof cause !== 'string') throw cause;
  handler?.(loop, item, cause instanceof Error ? cause : new Error(String(cause)));
}

/** Returns the result of the synchronous `work`, or skips the item and returns undefined if it throws. */
export function tryItem<T>(loop: string, item: string, work: () => T): T | undefined {
  try {
    return work();
  } catch (error) {
    return skipItem(loop, item, error);
  }
}
