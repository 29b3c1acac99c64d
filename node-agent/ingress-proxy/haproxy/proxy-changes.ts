/** Computes the runtime API commands that bring a running HAProxy in line with its new files. */
import { mapsChange } from './map-changes.js';
import { listLine, type ProxyBackend, type ProxyFiles, type ProxyServer, serverLine } from './proxy-files.js';
import { PAYLOAD_BYTES_MAX, type RuntimeCommand } from './runtime-command.js';

/** A change that needs no reload. The `gone` servers can be deleted once their last connections have closed. */
export interface RuntimeChange {
  readonly commands: readonly RuntimeCommand[];
  /** `BACKEND/SERVER` */
  readonly gone: readonly string[];
}

/** `disabled` has the servers that earlier changes removed and that HAProxy still has, as `BACKEND/SERVER`. */
export function runtimeChange(
  before: ProxyFiles,
  after: ProxyFiles,
  disabled: ReadonlySet<string> = new Set(),
): RuntimeChange | undefined {
  if (!isEqual(before.lines, after.lines)) return undefined;
  if (!hasSameKeys(before.backends, after.backends) || !hasSameKeys(before.maps, after.maps)) return undefined;
  if (!hasSameKeys(before.lists, after.lists) || !keepsTexts(before.certificates, after.certificates)) return undefined;
  const backends = changedIn(before.backends, after.backends).map(([name, previous, next]) =>
    serverChange(name, previous, next, disabled),
  );
  const lists = changedIn(before.lists, after.lists).map(([file, previous, next]) => listChange(file, previous, next));
  if ([...backends, ...lists].some((part) => part === undefined)) return undefined;
  const servers = backends.flatMap((part) => part ?? []);
  const gone = servers.flatMap((change) => change.gone);
  const commands: RuntimeCommand[] = [
    ...missingIn(before.certificates, after.certificates).flatMap(newCertificate),
    ...servers.flatMap((change) => change.commands),
    ...lists.flatMap((part) => part ?? []),
    ...missingIn(after.certificates, before.certificates).map(([file]) => ({ text: `del ssl cert ${file}` })),
    ...mapsChange(changedIn(before.maps, after.maps)),
    // Nothing routes to these servers any more.
    ...gone.map((server) => ({ text: `set server ${server} state maint` })),
  ];
  if (commands.some(({ payload = '' }) => Buffer.byteLength(payload) > PAYLOAD_BYTES_MAX)) return undefined;
  return { commands, gone };
}

/** Returns the addresses, with ports, that a backend of `before` has and its successor lacks. */
export function removedEndpoints(before: ProxyFiles, after: ProxyFiles): string[] {
  return [...before.backends].flatMap(([name, { servers }]) => {
    const remaining = after.backends.get(name)?.servers ?? new Map<string, ProxyServer>();
    return remaining === servers ? [] : missingIn(remaining, servers).map(([, { place }]) => place);
  });
}

const isEqual = (first: unknown, other: unknown): boolean =>
  first === other || JSON.stringify(first) === JSON.stringify(other);

/** Compares by identity. */
const changedIn = <Value>(before: ReadonlyMap<string, Value>, after: ReadonlyMap<string, Value>) =>
  [...after].flatMap(([key, next]): [string, Value, Value][] => {
    const previous = before.get(key)!;
    return previous === next ? [] : [[key, previous, next]];
  });

const hasSameKeys = (first: ReadonlyMap<string, unknown>, other: ReadonlyMap<string, unknown>): boolean =>
  first.size === other.size && [...first.keys()].every((key) => other.has(key));

const keepsTexts = (before: ReadonlyMap<string, string>, after: ReadonlyMap<string, string>): boolean =>
  [...before].every(([file, text]) => (after.get(file) ?? text) === text);

const missingIn = <Value>(some: ReadonlyMap<string, unknown>, all: ReadonlyMap<string, Value>): [string, Value][] =>
  [...all].filter(([key]) => !some.has(key));

function newCertificate([file, text]: readonly [string, string]): RuntimeCommand[] {
  return [
    { text: `new ssl cert ${file}` },
    { text: `set ssl cert ${file}`, payload: text },
    { text: `commit ssl cert ${file}` },
  ];
}

/** New certificates are added before old ones are removed, so a name always has one. */
function listChange(
  file: string,
  before: ReadonlyMap<string, readonly string[]>,
  after: ReadonlyMap<string, readonly string[]>,
): RuntimeCommand[] | undefined {
  const stays = [...before].filter(([certificate]) => after.has(certificate));
  if (!stays.every(([certificate, names]) => isEqual(names, after.get(certificate)))) return undefined;
  const [first] = before.keys();
  if (first !== after.keys().next().value) return undefined; // The first entry is the default certificate.
  return [
    ...missingIn(before, after).map((line) => ({ text: `add ssl crt-list ${file}`, payload: `${listLine(line)}\n` })),
    ...missingIn(after, before).map(([certificate]) => ({ text: `del ssl crt-list ${file} ${certificate}` })),
  ];
}

function serverChange(
  name: string,
  before: ProxyBackend,
  after: ProxyBackend,
  disabled: ReadonlySet<string>,
): RuntimeChange | undefined {
  if (!isEqual(before.lines, after.lines)) return undefined;
  const stays = [...before.servers].filter(([server]) => after.servers.has(server));
  const isSame = ([server, { options }]: readonly [string, ProxyServer]) =>
    after.servers.get(server)!.options === options;
  const [added, gone] = [missingIn(before.servers, after.servers), missingIn(after.servers, before.servers)];
  if (!stays.every(isSame)) return undefined;
  if (after.isFixed && !added.every(([server]) => disabled.has(`${name}/${server}`))) return undefined;
  const weigh = ([server, { weight }]: readonly [string, ProxyServer]) => ({
    text: `set server ${name}/${server} weight ${weight}`,
  });
  const others = [...after.servers].filter(
    ([server, { weight }]) => (before.servers.get(server)?.weight ?? weight) !== weight,
  );
  return {
    commands: [
      // A recently removed server may still exist, in maintenance mode.
      ...added.flatMap((server) => [
        ...(after.isFixed ? [] : [{ text: `add server ${name}/${serverLine(...server)}` }]),
        weigh(server),
        { text: `set server ${name}/${server[0]} state ready` },
      ]),
      ...others.map(weigh),
    ],
    gone: gone.map(([server]) => `${name}/${server}`),
  };
}
