/** Generates the bash completion script. It falls back to file names if no word matches. */
import { flagsWithValue, type CompletionContext } from './command-words.js';

export function bashScript(contexts: readonly CompletionContext[]): string {
  const known = contexts.flatMap(({ commands }) => (commands ? [`'${commands}'`] : []));
  const cases = contexts.map(
    ({ commands, words }) => `    '${commands}') words='${words.map(({ word }) => word).join(' ')}' ;;`,
  );
  return `# Completion of troupe for bash: source <(troupe completion bash)
_troupe() {
  local place='' next words='' i
  case "\${COMP_WORDS[COMP_CWORD - 1]}" in
    ${flagsWithValue(contexts).join('|')}) return ;;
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
