/** Generates the zsh completion script, which works both sourced and as `_troupe` on the fpath. */
import { flagsWithValue, type CompletionContext, type Completion } from './command-words.js';

export function zshScript(contexts: readonly CompletionContext[]): string {
  const known = contexts.flatMap(({ commands }) => (commands ? [`'${commands}'`] : []));
  const cases = contexts.map(
    ({ commands, words }) => `    ('${commands}') found=(${words.map(formatCompletion).join(' ')}) ;;`,
  );
  return `#compdef troupe
# Completion of troupe for zsh: source <(troupe completion zsh)
_troupe() {
  local place='' next word
  local -a found
  case "\${words[CURRENT-1]}" in
    (${flagsWithValue(contexts).join('|')}) _files; return ;;
  esac
  for word in "\${(@)words[2,CURRENT-1]}"; do
    next="\${place:+$place }$word"
    case "$next" in
      (${known.join('|')}) place=$next ;;
    esac
  done
  case "$place" in
${cases.join('\n')}
  esac
  _describe 'troupe' found || _files
}
if [ "\${funcstack[1]}" = _troupe ]; then _troupe "$@"; else compdef _troupe troupe; fi
`;
}

/** Formats `word:description`. Colons in the word are escaped. */
function formatCompletion({ word, description }: Completion): string {
  const text = description ? `${word.replaceAll(':', String.raw`\:`)}:${description}` : word;
  return `'${text.replaceAll("'", String.raw`'\''`)}'`;
}
