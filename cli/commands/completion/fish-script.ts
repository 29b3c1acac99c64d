/** Generates the fish completion script. */
import type { Place, Word } from './command-words.js';

export function fishScript(places: readonly Place[]): string {
  const known = places.flatMap(({ commands }) => (commands ? [quoted(commands)] : []));
  const lines = places.flatMap((place) => place.words.map((word) => lineOf(place, word)));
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

function lineOf({ commands }: Place, { word, means, takesValue }: Word): string {
  const what = word.startsWith('--') ? `-l ${word.slice(2)}${takesValue ? ' -r' : ''}` : `-f -a ${quoted(word)}`;
  return `complete -c troupe -n ${quoted(`__troupe_place ${quoted(commands)}`)} ${what}${means ? ` -d ${quoted(means)}` : ''}`;
}

const quoted = (text: string): string => `'${text.replaceAll('\\', '\\\\').replaceAll("'", String.raw`\'`)}'`;
