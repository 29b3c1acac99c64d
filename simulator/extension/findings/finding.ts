/** What a test can find. */

/** The names are printed, and some can be listed in `test.allow`. */
export type FindingType =
  | 'duplicate'
  | 'orphan'
  | 'endless-writes'
  | 'stuck-finalizer'
  | 'missing-permission'
  | 'stale-delete'
  | 'missed-change'
  | 'error'
  | 'failed-check'
  | 'wrong-verdict'
  | 'repeated-change'
  | 'crash'
  | 'hang'
  | 'real-io'
  | 'nondeterminism';

export interface Finding {
  readonly type: FindingType;
  readonly message: string;
}

/** Ends a run with a finding. */
export class FindingError extends Error {
  constructor(readonly finding: Finding) {
    super(finding.message);
  }
}

/** The test cannot run until the user changes its settings. */
export class SetupError extends Error {}

/** Returns an error's message, and the innermost place in the user's code that it passed. */
export function describeError(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  // The loader marks the user's own files with a query.
  const [, file, line] = /([^/\n]+)\?extension=\d+:(\d+):\d+/.exec(error.stack ?? '') ?? [];
  const text = error.name === 'TypeError' ? `${error.name}: ${error.message}` : error.message.trim();
  return file ? `${text} (${decodeURIComponent(file)}:${line})` : text;
}
