/** The public interfaces as sorted lines, so that those of a release can be compared with the current ones. */
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { Command } from 'commander';
import { shownName } from '../../cli/command-names.js';
import { createClientCommand } from '../../cli/commands/k/main.js';
import { createProgram } from '../../cli/create-program.js';
import { withHelpGroups } from '../../cli/help-layout.js';
import { sourceFiles, root } from '../harness/source-rules.js';
import type { SendRequest } from '../harness/releases/all-objects.js';
import type { StoredObject } from '../harness/releases/release.js';

export interface Promises {
  readonly commands: readonly string[];
  readonly environment: readonly string[];
  readonly api: readonly string[];
  readonly printedJson: readonly string[];
  readonly sdk: readonly string[];
}

/** `(default: 30s)`, `(default 24)` or `(choices: "on", "off")`, but not the prose `(default in new clusters)`. */
const NOTES = /\((?:default(?! in ):?|choices:) [^()]*\)/g;

/**
 * Splits a line of `commandLines` into what must not change: the command or flag, each choice, that it has a default,
 * and the values in that default. The wording of a default that is described in prose may change.
 */
export function commandFacts(line: string): string[] {
  const [usage = ''] = line.split(/ \((?:default|choices)/);
  const facts = (line.match(NOTES) ?? []).flatMap((note) => {
    const [choices = '', byDefault] = note.slice(1, -1).split(/(?:^|, )default:? /);
    const values = byDefault === undefined ? [] : ['exists', ...valuesIn(byDefault)];
    return [
      ...(choices.match(/"[^"]*"/g) ?? []).map((choice) => `choice ${choice}`),
      ...values.map((value) => `default ${value}`),
    ];
  });
  // An optional argument may still be given, and the last optional ones may be left out.
  const withoutLast = (form: string) => form.replace(/ \[(?!options)[\w.]+]$/, '');
  const forms = [usage, withoutLast(usage), withoutLast(withoutLast(usage))];
  const given = forms.map((form) => form.replaceAll(/\[(?!options)([\w.]+)]/g, '<$1>'));
  return [...new Set([...forms, ...given]), ...facts.map((fact) => `${usage}: ${fact}`)];
}

/** A default of one word is a value. In prose, the values are the words with digits, and a few names. */
function valuesIn(byDefault: string): string[] {
  const words = byDefault.replace(/, (?=\S+<)/g, ',').split(/[,;]? /);
  if (words.length === 1) return words[0] === 'yours' ? [] : words;
  const names = words.map((word) => word.replace(/^\$/, '').toLowerCase());
  return names.filter((word) => /\d|^(on|off|docker|ipvs|audit\.log)$/.test(word));
}

/** The usage, flags and subcommands in a command's help. A process for each command would take a minute in all. */
async function helpOf(words: readonly string[]): Promise<string> {
  const [first = '--help', ...rest] = words;
  const isClient = first === 'k';
  let command: Command = isClient ? createClientCommand(() => {}) : withHelpGroups(await createProgram(first));
  for (const word of isClient ? rest : words) command = command.commands.find((inner) => inner.name() === word)!;
  return command.helpInformation();
}

/** The manual has only the name under which a command is shown. */
const withShownName = (line: string): string => line.replace(/^\S+/, shownName);

/** Each command with its arguments, and each of its options: `up --data <dir> (default: "./.troupe")`. */
export async function commandLines(command: readonly string[] = []): Promise<string[]> {
  const help = await helpOf(command);
  const section = (title: string) =>
    Array.from(help.matchAll(new RegExp(`^${title}:\\n((?: .*\\n)+)`, 'gm')), ([, lines]) => lines).join('');
  // Long descriptions wrap onto further-indented lines.
  const entries = (title: string) =>
    section(title)
      .replace(/\n {3,}/g, '  ')
      .split('\n')
      .filter(Boolean);
  const name = withShownName(command.join(' '));
  const options = entries('(?:Options|.* options|.* settings)').map((entry) => {
    const [, flags = ''] = /^ {2}(\S.*?)(?: {2}|$)/.exec(entry) ?? [];
    const notes = entry.replace(/\s+/g, ' ').match(NOTES) ?? [];
    // Drops the alias in `--data-dir, --data <dir>`.
    return [name, flags.replace(/^--[\w-]+, /, ''), ...notes].filter(Boolean).join(' ');
  });
  const commands = entries('(?:Commands|.* commands)').map(async (entry) => {
    // Drops the alias in `k|kubectl [args...]`.
    const [usage = '', word = ''] = /^ {2}(\S+).*?(?= {2}|$)/.exec(entry.replace(/^( {2}[\w-]+)\|[\w-]+/, '$1')) ?? [];
    if (word === 'help') return [];
    const line = name ? `${name} ${usage.trim()}` : withShownName(usage.trim());
    return [line, ...(await commandLines([...command, word]))];
  });
  return [...options, ...(await Promise.all(commands)).flat()];
}

/** Environment variables that the product and the files in deploy/ read. */
export function environmentVariables(): string[] {
  const product = sourceFiles().filter(({ name }) => !/^(test|bench)\//.test(name));
  const names = product.flatMap(({ text }) => [...text.matchAll(/'(TROUPE_[A-Z_]+)'|process\.env\['([A-Z_]+)'\]/g)]);
  const deployed = globSync(path.join(root, 'deploy', '*', '**', '*.*')).map((file) => readFileSync(file, 'utf8'));
  const replaced = deployed.flatMap((text) => [...text.matchAll(/\$\{(TROUPE_[A-Z_]+)/g)]);
  const all = [...names, ...replaced].map(([, own, other]) => own ?? other!);
  return all.filter((name) => !name.startsWith('TROUPE_TEST'));
}

/** Returns the names that the README or the user documentation mention. */
export function shownInManual(names: readonly string[]): string[] {
  const pages = globSync(['README.md', 'docs/**/*.md'], { cwd: root, exclude: ['docs/development/**'] });
  const words = new Set(pages.flatMap((page) => readFileSync(path.join(root, page), 'utf8').split(/\W+/)));
  return names.filter((name) => words.has(name));
}

/** Discovery as a client sees it: `apps/v1 deployments create`, `apps/v1 deployments (short name) deploy`. */
export async function apiLines(ask: SendRequest): Promise<string[]> {
  const { groups } = (await ask('GET', '/apis')).body;
  const versions = groups.flatMap((group: StoredObject) => group['versions']);
  const roots = ['/api/v1', ...versions.map(({ groupVersion }: StoredObject) => `/apis/${groupVersion}`)];
  const lines = await Promise.all(
    roots.map(async (target) => {
      const { groupVersion, resources } = (await ask('GET', target)).body;
      return resources.flatMap((resource: StoredObject) => resourceLines(groupVersion, resource));
    }),
  );
  const preferred = groups.map(
    (group: StoredObject) => `${group['name']} prefers ${group['preferredVersion'].version}`,
  );
  return [...preferred, ...lines.flat()];
}

function resourceLines(groupVersion: string, resource: StoredObject): string[] {
  const { name, kind, singularName, namespaced, verbs, shortNames = [], categories = [] } = resource;
  const named = (what: string, names: string[]) => names.map((one) => `(${what}) ${one}`);
  const facts = [`(kind) ${kind}`, `(singular) ${singularName}`, `(namespaced) ${namespaced}`, ...verbs];
  return [...facts, ...named('short name', shortNames), ...named('category', categories)].map(
    (fact) => `${groupVersion} ${name} ${fact}`,
  );
}

/** The fields of printed JSON with their types: `actors: hosts[].name string`. */
export function fieldsOf(title: string, value: unknown, at = ''): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => fieldsOf(title, item, `${at}[]`));
  if (typeof value !== 'object' || value === null) return [`${title}: ${at} ${typeof value}`];
  return Object.entries(value).flatMap(([name, inner]) => fieldsOf(title, inner, at ? `${at}.${name}` : name));
}
