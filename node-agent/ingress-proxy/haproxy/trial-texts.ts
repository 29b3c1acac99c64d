/** What HAProxy has to read to say whether new files make sense. A certificate takes it a millisecond, so those that it shows already are left out. Pure. */
import { listLine, linesText, type ProxyFiles } from './proxy-files.js';

/** `texts`: of the new files. `running`: what it serves, where that is known. */
export function trialTexts(
  texts: ReadonlyMap<string, string>,
  files: ProxyFiles,
  running: ProxyFiles | undefined,
): Map<string, string> {
  if (!running) return new Map(texts);
  const isKnown = (list: string, certificate: string, names: readonly string[]) =>
    running.lists.get(list)?.get(certificate)?.join(' ') === names.join(' ') &&
    running.certificates.get(certificate) === files.certificates.get(certificate);
  const needed = new Set(shownToPods(files));
  const spared = new Set<string>();
  const lists = Array.from(files.lists, ([list, lines]) => {
    // An empty list would be an error of its own.
    const tried = [...lines].filter(([certificate, names], i) => i === 0 || !isKnown(list, certificate, names));
    for (const [certificate] of lines) spared.add(certificate);
    for (const [certificate] of tried) needed.add(certificate);
    return [list, linesText(tried.map(listLine))] as const;
  });
  const isTried = ([file]: readonly [string, string]) => needed.has(file) || !spared.has(file);
  return new Map([...[...texts].filter(isTried), ...lists]);
}

/** The lines of servers name these files, so HAProxy reads them whatever the lists say. */
function shownToPods({ backends }: ProxyFiles): string[] {
  const options = [...backends.values()].flatMap(({ servers }) => [...servers.values()].map((one) => one.options));
  return options.flatMap((text) => / crt (\S+)/.exec(text)?.[1] ?? []);
}
