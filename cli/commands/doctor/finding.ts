/** What the doctor says of one thing that it looked at. */
export type Verdict = 'ok' | 'look' | 'bad';

export interface Finding {
  /** `bad` makes the command fail; `look` may be as it should, which only the administrator knows. */
  readonly verdict: Verdict;
  /** What was looked at. */
  readonly about: string;
  readonly says: string;
  /** The command or flag that mends it. */
  readonly mend?: string;
}

export const ok = (about: string, says: string): Finding => ({ verdict: 'ok', about, says });
export const look = (about: string, says: string, mend: string): Finding => ({ verdict: 'look', about, says, mend });
export const bad = (about: string, says: string, mend: string): Finding => ({ verdict: 'bad', about, says, mend });

const namedMax = 5;

/** A few names of many. */
export function some(names: readonly string[]): string {
  const rest = names.length - namedMax;
  return names.slice(0, namedMax).join(', ') + (rest > 0 ? ` and ${rest} more` : '');
}
