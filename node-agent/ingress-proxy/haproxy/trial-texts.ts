/**
 * Selects the files that HAProxy must read to validate a new configuration. Each certificate takes a millisecond, so
 * those already in use are left out.
 */
import { listLine, linesText, type ProxyFiles } from './proxy-files.js';

/** `texts` are the rendered new files. `running` is what HAProxy serves, if known. */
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
    // An empty list would itself be an error.
    const tried = [...lines].filter(([certificate, names], i) => i === 0 || !isKnown(list, certificate, names));
    for (const [certificate] of lines) spared.add(certificate);
    for (const [certificate] of tried) needed.add(certificate);
    return [list, linesText(tried.map(listLine))] as const;
  });
  const isTried = ([file]: readonly [string, string]) => needed.has(file) || !spared.has(file);
  return new Map([...[...texts].filter(isTried), ...lists]);
}

/** The client certificates for backends. Server lines name them, so HAProxy reads them regardless of the lists. */
function shownToPods({ backends }: ProxyFiles): string[] {
  const options = [...backends.values()].flatMap(({ servers }) =>
    [...servers.values()].map((server) => server.options),
  );
  return options.flatMap((text) => / crt (\S+)/.exec(text)?.[1] ?? []);
}
