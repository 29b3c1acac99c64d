/** Quotes a word for a POSIX shell, unless it needs no quotes. */
export function shellWord(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

/** A kubectl command that is safe to paste, whatever the names in it contain. */
export function kubectl(words: readonly string[], namespace?: string): string {
  const all = [...(namespace ? ['-n', namespace] : []), ...words];
  return ['kubectl', ...all.map(shellWord)].join(' ');
}
