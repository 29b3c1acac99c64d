import { shellWord } from '../../schemas/text/shell-word.js';

/** A kubectl command that is safe to paste, whatever the names in it contain. */
export function kubectl(words: readonly string[], namespace?: string): string {
  const all = [...(namespace ? ['-n', namespace] : []), ...words];
  return ['kubectl', ...all.map(shellWord)].join(' ');
}
