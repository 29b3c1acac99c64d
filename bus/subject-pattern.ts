/** Matches subjects against NATS-style wildcard patterns. */

// Names never contain `*` or `>`, so these characters always indicate a wildcard.
export const isPattern = (subject: string): boolean => subject.endsWith('.>') || subject.includes('*');

/** In `pattern`, `*` matches exactly one token and a final `>` matches one or more. */
export function matchesSubject(pattern: string, subject: string): boolean {
  if (!isPattern(pattern)) return pattern === subject;
  const wanted = pattern.split('.');
  const tokens = subject.split('.');
  if (wanted.at(-1) !== '>') return wanted.length === tokens.length && matchesPrefix(wanted, tokens);
  wanted.pop();
  return tokens.length > wanted.length && matchesPrefix(wanted, tokens);
}

const matchesPrefix = (wanted: readonly string[], tokens: readonly string[]): boolean =>
  wanted.every((token, i) => token === '*' || token === tokens[i]);
