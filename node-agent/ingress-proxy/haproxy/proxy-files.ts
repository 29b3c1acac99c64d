/** All that HAProxy reads, as data: two of them can be compared, to see what a running one has to be told. */

export interface ProxyFiles {
  /** The configuration but for the backends. */
  readonly lines: readonly string[];
  readonly backends: ReadonlyMap<string, ProxyBackend>;
  /** By file: keys and their values. Where the order counts, the first that matches is taken. */
  readonly maps: ReadonlyMap<string, ReadonlyMap<string, string>>;
  /** By file: PEM, certificates first. */
  readonly certificates: ReadonlyMap<string, string>;
  /** By file: Lua. The configuration names each, and the content under a name never changes while an agent runs. */
  readonly scripts: ReadonlyMap<string, string>;
  /** By file: which certificates a listener has, and for which server names. */
  readonly lists: ReadonlyMap<string, ReadonlyMap<string, readonly string[]>>;
}

export interface ProxyBackend {
  /** Whose ends it has. */
  readonly pool?: string;
  /** It carries bytes, whatever they are. */
  readonly isTcp?: boolean;
  readonly lines: readonly string[];
  readonly servers: ReadonlyMap<string, ProxyServer>;
  /** HAProxy takes no new servers of this kind while it runs. */
  readonly isFixed?: boolean;
}

export interface ProxyServer {
  readonly place: string;
  readonly options: string;
  /** 0: for clients that it has already. */
  readonly weight: 0 | 1;
}

export const CONFIG_FILE = 'haproxy.cfg';

/** By the names of the files. */
export function textsOf(files: ProxyFiles): Map<string, string> {
  return new Map([
    ...files.certificates,
    ...files.scripts,
    ...[...files.lists].map(([file, list]) => [file, writtenOnce(list, () => [...list].map(listLine))] as const),
    ...[...files.maps].map(([file, map]) => [file, writtenOnce(map, () => mapLines(map))] as const),
    [CONFIG_FILE, configText(files)],
  ]);
}

/** Pods come and go, and nothing but the configuration changes with them. */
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
    ...[...servers].map(([server, one]) => `  server ${serverLine(server, one)} weight ${one.weight}`),
  ]);
  return linesText([...lines, ...sections]);
}

export const linesText = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('');
