/**
 * The rules for all source files: which directory may import which, and that time, randomness and the environment are
 * accessed through ports.
 */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

export interface SourceFile {
  /** Relative to the root, such as `runtime/host/mailbox.ts`. */
  readonly name: string;
  readonly text: string;
}

export const root = fileURLToPath(new URL('../../..', import.meta.url));

const foundation = ['schemas', 'health', 'networking', 'bus', 'runtime'];
const components = ['admission', 'actors', 'node-agent', 'gateway'];
const upperLayers = ['sdk', 'client', 'compose', 'features', 'migrations', 'server', 'fleet', 'chaos', 'cli'];
const product = [...foundation, ...components, ...upperLayers];
const rooms = [...product, 'simulator', 'tools', 'bench', 'test'];

/** The top-level directories that each one may import, besides itself. */
const mayImport: Readonly<Record<string, readonly string[]>> = {
  schemas: [],
  health: ['schemas'],
  networking: ['schemas', 'health'],
  bus: ['schemas'],
  client: foundation,
  compose: ['schemas', 'health', 'client'],
  runtime: ['schemas', 'networking', 'bus'],
  ...Object.fromEntries(components.map((name) => [name, foundation])),
  sdk: ['schemas', 'runtime', 'client'],
  features: [...foundation, ...components, 'client'],
  migrations: foundation,
  server: [...foundation, ...components, 'client', 'migrations'],
  fleet: [...foundation, ...components, 'client', 'migrations', 'server'],
  simulator: product.filter((name) => !['fleet', 'chaos', 'cli'].includes(name)),
  chaos: [...foundation, ...components, 'client', 'server', 'simulator'],
  cli: [...product, 'simulator'],
  tools: product,
  test: [...product, 'simulator', 'tools'],
  bench: rooms,
};

/** The directories of server/ that assemble nothing. They are below features/, and import nothing else of server/. */
export const SERVER_LIBRARIES = /^server\/(process|dependencies|flags)\//;
const FEATURE_LIST = 'server/features.ts';
const FEATURE_INTERFACE = 'features/feature.js';

/** The files that only list commands, and choose one. No other file imports a command, or one of these. */
const COMMAND_LISTS =
  /^cli\/(main|run-command|create-program|all-commands|command-definitions|commands\/[^/]+)\.[jt]s$/;
/** The part of a feature that runs in commands. No server loads it. */
const FEATURE_CLIENT = /^features\/[^/]+\/client\//;

/** Directories in actors/ that must not import each other. */
const strangers = ['controllers', 'scheduler', 'resources', 'node-links'];

/** Packages that only specific directories may import. */
const keptPackages: readonly { readonly name: RegExp; readonly where: RegExp }[] = [
  { name: /^(msgpackr|@nats-io\/.*)$/, where: /^bus\// },
  { name: /^ioredis$/, where: /^(runtime\/(snapshots|shards)|fleet\/(failover|health))\// },
  { name: /^lmdb$/, where: /^runtime\/snapshots\// },
  { name: /^dockerode$/, where: /^node-agent\/containers\/docker[/-]/ },
  { name: /^tsyringe$/, where: /^server\// },
  { name: /^commander$/, where: /^(cli|tools|server\/flags|fleet\/settings)\// },
];

const portRooms =
  /^(schemas|health|networking|migrations|admission|actors|runtime|gateway|features|client\/transport|sdk\/(definitions|manifests|runner)|compose\/(load|convert)|node-agent\/(pod|node|feeds))\//;
/** Exempt code: the ports' adapters, code that uses sockets, and code that runs only at build time. */
const adapters =
  /^(client\/transport\/api-connections|runtime\/(process|programs)\/|gateway\/(http|streams)\/|features\/(helm\/runner\/|backups\/restic\/(find-restic|target-connection)|manifests\/|federation\/membership\/built-in-agent))/;
const pastThePorts =
  /\b(Date\.now|new Date\(\)|performance\.now|setTimeout|setInterval|setImmediate|process\.nextTick|Math\.random|randomUUID|randomBytes|process\.env)\b/;

export function sourceFiles(): SourceFile[] {
  return rooms.flatMap((room) => {
    const names = readdirSync(path.join(root, room), { recursive: true, encoding: 'utf8' }).filter((name) =>
      name.endsWith('.ts'),
    );
    return names.map((name) => ({ name: `${room}/${name}`, text: readFileSync(path.join(root, room, name), 'utf8') }));
  });
}

/** A reader of old data follows the rules of the directory that it serves: `migrations/readers/fleet/` is `fleet/`. */
export const servedPathOf = (name: string): string => name.replace(/^migrations\/readers\//, '');

/** Returns a message for each forbidden import. */
export function brokenArrows(file: SourceFile): string[] {
  const from = servedPathOf(file.name);
  return importsOf(file.text).flatMap((target) => {
    const why = target.startsWith('.')
      ? whyNotImported(from, servedPathOf(path.posix.join(path.posix.dirname(file.name), target)))
      : whyNotPackage(from, target);
    return why ? [`${file.name} imports ${target}: ${why}`] : [];
  });
}

const whyNotImported = (from: string, target: string): string | undefined =>
  whyNotOurs(from, target) ?? whyNotCommandCode(from, target);

/** A command is a directory directly below cli/commands/. */
const commandOf = (name: string): string | undefined => /^cli\/commands\/([^/]+)\//.exec(name)?.[1];

function whyNotCommandCode(from: string, target: string): string | undefined {
  if (/^(test|bench|tools)\//.test(from) || COMMAND_LISTS.test(from)) return undefined;
  if (COMMAND_LISTS.test(target)) return 'it lists commands';
  const command = commandOf(target);
  if (command !== undefined && command !== commandOf(from)) return `it belongs to the command ${command}`;
  const isCommandCode = from.startsWith('cli/') || FEATURE_CLIENT.test(from);
  return FEATURE_CLIENT.test(target) && !isCommandCode ? 'only commands may load it' : undefined;
}

function whyNotOurs(from: string, target: string): string | undefined {
  const [room = '', part = ''] = from.split('/');
  const [targetRoom = '', targetPart = ''] = target.split('/');
  if (SERVER_LIBRARIES.test(from) && /^(server|features)\//.test(target) && !SERVER_LIBRARIES.test(target))
    return 'features import this directory';
  if (room === 'features' && SERVER_LIBRARIES.test(target)) return undefined;
  if (targetRoom === 'features' && ['features', 'server', 'fleet'].includes(room)) {
    const isAllowed =
      target === FEATURE_INTERFACE || from === FEATURE_LIST || (room === 'features' && part === targetPart);
    return isAllowed ? undefined : `only ${FEATURE_LIST} may name a feature`;
  }
  const isTestOfBench = from.startsWith('test/unit/bench/') && targetRoom === 'bench';
  if (!isTestOfBench && room !== targetRoom && !mayImport[room]?.includes(targetRoom))
    return `${room} doesn't know ${targetRoom}`;
  const areStrangers =
    room === 'actors' &&
    targetRoom === 'actors' &&
    part !== targetPart &&
    strangers.includes(part) &&
    strangers.includes(targetPart);
  return areStrangers ? `${part} and ${targetPart} don't know each other` : undefined;
}

function whyNotPackage(from: string, target: string): string | undefined {
  if (/^(test|bench)\//.test(from)) return undefined;
  const name = packageOf(target);
  const kept = keptPackages.find((rule) => rule.name.test(name));
  return kept && !kept.where.test(from) ? `only ${kept.where.source} may` : undefined;
}

/** Lists each use of time, randomness or the environment that bypasses the ports, with its line number. */
export function unportedUses({ name, text }: SourceFile): string[] {
  const servedPath = servedPathOf(name);
  if (!portRooms.test(servedPath) || adapters.test(servedPath)) return [];
  const lines = withoutComments(text).split('\n');
  return lines.flatMap((line, i) => {
    const found = pastThePorts.exec(line);
    return found ? [`${name}:${i + 1} uses ${found[1]}`] : [];
  });
}

export function importsOf(text: string): string[] {
  const found = withoutComments(text).matchAll(
    /(?:^|[;\s])(?:import|export)\s[^'"`;]*?from\s*['"]([^'"]+)['"]|(?:^|[^\w.-])import\s*\(?\s*['"]([\w.@/][^'"]*)['"]/g,
  );
  return [...found].map(([, from, bare]) => (from ?? bare)!);
}

/** `@scope/name/deep/file.js` → `@scope/name`. */
export function packageOf(target: string): string {
  return target
    .split('/')
    .slice(0, target.startsWith('@') ? 2 : 1)
    .join('/');
}

/** Keeps the comments' line breaks, so that line numbers do not change. */
export function withoutComments(text: string): string {
  return text
    .replace(/\/\*[\s\S]*?\*\//g, (comment) => comment.replace(/[^\n]/g, ' '))
    .replace(/(^|\s)\/\/.*$/gm, '$1');
}
