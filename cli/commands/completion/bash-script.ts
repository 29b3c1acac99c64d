/** Generates the bash completion script. It falls back to file names if no word matches. */
import { flagsWithValue, type Place } from './command-words.js';

export function bashScript(places: readonly Place[]): string {
  const known = places.flatMap(({ commands }) => (commands ? [`'${commands}'`] : []));
  const cases = places.map(
    ({ commands, words }) => `    '${commands}') words='${words.map(({ word }) => word).join(' ')}' ;;`,
  );
  return `# Completion of troupe for bash: source <(troupe completion bash)
_troupe() {
  local place='' next words='' i
  case "\${COMP_WORDS[COMP_CWORD - 1]}" in
    ${flagsWithValue(places).join('|')}) return ;;
  esac
  for ((i = 1; i < COMP_CWORD; i++)); do
    next="\${place:+$place }\${COMP_WORDS[i]}"
    case "$next" in
      ${known.join('|')}) place=$next ;;
    esac
  done
  case "$place" in
${cases.join('\n')}
  esac
  COMPREPLY=($(compgen -W "$words" -- "\${COMP_WORDS[COMP_CWORD]}"))
}
complete -o default -F _troupe troupe
`;
}
