/** The result of one check. */
export type Verdict = 'ok' | 'look' | 'bad';

export interface Finding {
  /** `bad` makes the command fail. `warn` is a warning: the setting may be intended. */
  readonly verdict: Verdict;
  /** What was checked. */
  readonly about: string;
  readonly says: string;
  /** The command or flag that fixes the problem. */
  readonly mend?: string;
}

export const ok = (about: string, says: string): Finding => ({ verdict: 'ok', about, says });
export const warn = (about: string, says: string, mend: string): Finding => ({ verdict: 'look', about, says, mend });
export const bad = (about: string, says: string, mend: string): Finding => ({ verdict: 'bad', about, says, mend });

const namedMax = 5;

/** Lists the first few names and counts the rest. */
export function summarizeNames(names: readonly string[]): string {
  const rest = names.length - namedMax;
  return names.slice(0, namedMax).join(', ') + (rest > 0 ? ` and ${rest} more` : '');
}
