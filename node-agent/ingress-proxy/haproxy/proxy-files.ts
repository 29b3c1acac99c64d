/** Everything that HAProxy reads, as data. Comparing two versions yields the commands for a running HAProxy. */

export interface ProxyFiles {
  /** The configuration without the backends. */
  readonly lines: readonly string[];
  readonly backends: ReadonlyMap<string, ProxyBackend>;
  /** Map entries by file name. In ordered maps, the first match wins. */
  readonly maps: ReadonlyMap<string, ReadonlyMap<string, string>>;
  /** PEM by file name, with certificates before keys. */
  readonly certificates: ReadonlyMap<string, string>;
  /** Lua scripts by file name. The configuration names each, and a name's content never changes while an agent runs. */
  readonly scripts: ReadonlyMap<string, string>;
  /** The crt-lists by file name: each listener's certificates with their server names. */
  readonly lists: ReadonlyMap<string, ReadonlyMap<string, readonly string[]>>;
}

export interface ProxyBackend {
  /** The id of the pool that provides the endpoints. */
  readonly pool?: string;
  /** The backend forwards raw TCP. */
  readonly isTcp?: boolean;
  readonly lines: readonly string[];
  readonly servers: ReadonlyMap<string, ProxyServer>;
  /** HAProxy cannot add servers to this backend at run time. */
  readonly isFixed?: boolean;
}

export interface ProxyServer {
  readonly place: string;
  readonly options: string;
  /** 0: the server only keeps its existing clients. */
  readonly weight: 0 | 1;
}

export const CONFIG_FILE = 'haproxy.cfg';

/** Renders all files, keyed by file name. */
export function textsOf(files: ProxyFiles): Map<string, string> {
  return new Map([
    ...files.certificates,
    ...files.scripts,
    ...[...files.lists].map(([file, list]) => [file, writtenOnce(list, () => [...list].map(listLine))] as const),
    ...[...files.maps].map(([file, map]) => [file, writtenOnce(map, () => mapLines(map))] as const),
    [CONFIG_FILE, configText(files)],
  ]);
}

/** Caches rendered maps and lists, which endpoint changes do not affect. */
const written = new WeakMap<object, string>();

function writtenOnce(part: object, linesOf: () => readonly string[]): string {
  const text = written.get(part) ?? linesText(linesOf());
  written.set(part, text);
  return text;
}

export const mapLines = (map: ReadonlyMap<string, string>): string[] =>
  [...map].map(([key, value]) => `${key} ${value}`);

export const listLine = ([certificate, names]: readonly [string, readonly string[]]): string =>
  [certificate, ...names].join(' ');

export const serverLine = (name: string, { place, options }: ProxyServer): string =>
  `${name} ${place}${options && ` ${options}`}`;

function configText({ lines, backends }: ProxyFiles): string {
  const sections = [...backends].flatMap(([name, { lines: own, servers, isTcp, pool }]) => [
    `backend ${name}${isTcp ? ' from tcp' : ''}${pool === undefined ? '' : ` # ${pool}`}`,
    ...own.map((line) => `  ${line}`),
    ...[...servers].map(([server, entry]) => `  server ${serverLine(server, entry)} weight ${entry.weight}`),
  ]);
  return linesText([...lines, ...sections]);
}

export const linesText = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('');
