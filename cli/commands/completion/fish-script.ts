/** Generates the fish completion script. */
import type { CompletionContext, Completion } from './command-words.js';

export function fishScript(contexts: readonly CompletionContext[]): string {
  const known = contexts.flatMap(({ commands }) => (commands ? [quoted(commands)] : []));
  const lines = contexts.flatMap((context) => context.words.map((word) => lineOf(context, word)));
  return `# Completion of troupe for fish: troupe completion fish | source
function __troupe_place
  set -l place
  for word in (commandline -opc)[2..]
    set -l next (string join ' ' $place $word)
    contains -- $next ${known.join(' ')}; and set place $next
  end
  test "$place" = "$argv[1]"
end
${lines.join('\n')}
`;
}

function lineOf({ commands }: CompletionContext, { word, description, takesValue }: Completion): string {
  const what = word.startsWith('--') ? `-l ${word.slice(2)}${takesValue ? ' -r' : ''}` : `-f -a ${quoted(word)}`;
  return `complete -c troupe -n ${quoted(`__troupe_place ${quoted(commands)}`)} ${what}${description ? ` -d ${quoted(description)}` : ''}`;
}

const quoted = (text: string): string => `'${text.replaceAll('\\', '\\\\').replaceAll("'", String.raw`\'`)}'`;
