/** Generates the zsh completion script, which works both sourced and as `_troupe` on the fpath. */
import { flagsWithValue, type Place, type Word } from './command-words.js';

export function zshScript(places: readonly Place[]): string {
  const known = places.flatMap(({ commands }) => (commands ? [`'${commands}'`] : []));
  const cases = places.map(({ commands, words }) => `    ('${commands}') found=(${words.map(described).join(' ')}) ;;`);
  return `#compdef troupe
# Completion of troupe for zsh: source <(troupe completion zsh)
_troupe() {
  local place='' next word
  local -a found
  case "\${words[CURRENT-1]}" in
    (${flagsWithValue(places).join('|')}) _files; return ;;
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
function described({ word, means }: Word): string {
  const text = means ? `${word.replaceAll(':', String.raw`\:`)}:${means}` : word;
  return `'${text.replaceAll("'", String.raw`'\''`)}'`;
}
