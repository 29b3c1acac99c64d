/**
 * `--config FILE`: expands a YAML file into flags before the command line is parsed, so that a value from the file
 * takes the same path as a flag. Flags on the command line override the file.
 */
import { readFileSync, statSync } from 'node:fs';
import type { Command, Option } from 'commander';
import { isMap, isNode, isScalar, isSeq, LineCounter, parseDocument } from 'yaml';
import { excludedFlags, flagAliases } from '../fleet/settings/setting-flags.js';
import { decodeText } from '../schemas/encoding/yaml/decode-text.js';
import { collectValues } from '../server/flags/access-flags.js';
import { isListFlag } from '../server/flags/list-flag.js';
import { commandLine } from '../server/process/command-line.js';
import { followMovedConfig } from '../server/process/moved-paths.js';
import { nearestWord } from '../schemas/nearest-word.js';

const FILE_BYTES_MAX = 64 * 1_024;

interface Entry {
  readonly key: string;
  /** A YAML node. */
  readonly value: unknown;
  readonly line: number;
}

/** Returns the program's arguments with the file's flags added. Throws one line if the file is invalid. */
export function expandConfigFile(program: Command, words: readonly string[]): readonly string[] {
  const isNamed = !words[0]?.startsWith('-');
  const command = program.commands.find((candidate) => candidate.name() === (isNamed ? words[0] : 'up'));
  if (!command || !findOption(command, '--config') || words.includes('--help') || words.includes('-h')) return words;
  const args = words.slice(isNamed ? 1 : 0);
  const given = givenFlags(command, args);
  const [file, second] = given.filter(({ option }) => option.long === '--config').map(({ value }) => value);
  if (file === undefined) return words;
  if (second !== undefined) throw new Error('--config is given twice: use one configuration file');
  const overridden = new Set(given.map(({ option }) => option.attributeName()));
  return [command.name(), ...flagsInFile(command, file, overridden), ...args];
}

/** Returns the flags that the file has a key for, even with the value false. Throws one line if the file is invalid. */
export function configuredFlags(command: Command, file: string): string[] {
  flagsInFile(command, file);
  return readEntries(file).map(({ key }) => optionForKey(command, key).long!);
}

/** Resolves an alias to the flag that it stands for. */
function findOption({ options }: Command, flag: string): Option | undefined {
  const option = options.find(({ long, short }) => long === flag || short === flag);
  return option && (options.find(({ long }) => long === flagAliases[flag]) ?? option);
}

function givenFlags(command: Command, args: readonly string[]): { option: Option; value: string | undefined }[] {
  const given = [];
  for (let at = 0; at < args.length && args[at] !== '--'; at++) {
    const [flag = '', inline] = args[at]!.split(/=(.*)/s);
    const option = findOption(command, flag);
    if (option) given.push({ option, value: inline ?? (option.required ? args[++at] : undefined) });
  }
  return given;
}

/** Overridden entries are validated too, so that the file stays usable without the flag. */
export function flagsInFile(command: Command, file: string, overridden: ReadonlySet<string> = new Set()): string[] {
  const lines = new Map<string, number>();
  const all = readEntries(file).flatMap(({ key, value, line }) => {
    try {
      const option = optionForKey(command, key);
      const name = option.attributeName();
      if (lines.has(name)) throw new Error(`already set on line ${lines.get(name)}; remove one of the two`);
      lines.set(name, line);
      const flags = option.required ? valueFlags(option, value) : switchFlags(option, value);
      return overridden.has(name) ? [] : flags;
    } catch (error) {
      throw fileError(file, line, `${JSON.stringify(key)}: ${(error as Error).message}`);
    }
  });
  return followMovedConfig(all, file);
}

const fileError = (file: string, line: number, problem: string): Error =>
  new Error(`${file}, line ${line}: ${problem.replace(/(?<!\s)\s*\n\s*/g, ' ')}`);

function readEntries(file: string): Entry[] {
  const lineCounter = new LineCounter();
  const lineOf = (node: unknown) => lineCounter.linePos((isNode(node) && node.range?.[0]) || 0).line;
  // The failsafe schema keeps every scalar as written: `off` is not a boolean, and `010` is not a number.
  const options = { schema: 'failsafe', uniqueKeys: false, prettyErrors: false, lineCounter };
  const { contents, errors, warnings } = parseDocument(readText(file), options);
  const [error] = [...errors, ...warnings];
  if (error) {
    const problem = error.code === 'MULTIPLE_DOCS' ? 'the file must contain only one document' : error.message;
    throw fileError(file, lineCounter.linePos(error.pos[0]).line, `invalid YAML: ${problem}`);
  }
  if (contents === null || (isScalar(contents) && !contents.value)) return [];
  if (!isMap(contents)) throw fileError(file, lineOf(contents), 'expected flag names with values, such as `data: DIR`');
  return contents.items.map(({ key, value }) => ({ key: String(key), value, line: lineOf(key) }));
}

/** A pipe is refused, because the background process of `--detach` reads the file again. */
function readText(file: string): string {
  try {
    const stats = statSync(file, { throwIfNoEntry: false });
    if (!stats) throw new Error('it does not exist');
    if (!stats.isFile()) throw new Error('it is not a regular file');
    if (stats.size > FILE_BYTES_MAX) throw new Error(`it is larger than ${FILE_BYTES_MAX / 1_024} KiB`);
    return decodeText(readFileSync(file));
  } catch (error) {
    throw new Error(`cannot read the configuration file ${JSON.stringify(file)}: ${(error as Error).message}`);
  }
}

function optionForKey(command: Command, key: string): Option {
  if (key === 'config') throw new Error('a configuration file cannot include another');
  // `init` and `join` define the flags that they refuse with an optional value.
  const isRefused = ({ optional, long = '' }: Option) => optional && long in excludedFlags;
  const option = findOption(command, `--${key}`);
  if (option && isRefused(option)) throw new Error(`does not apply here: ${excludedFlags[option.long!]}`);
  if (option) return option;
  const keys = command.options
    .filter((candidate) => !isRefused(candidate) && candidate.long !== '--config')
    .map((candidate) => candidate.name());
  const nearest = nearestWord(key.replace(/^-+/, ''), keys);
  const help = commandLine(command.name(), ['--help']);
  throw new Error(`unknown key; ${nearest ? `did you mean "${nearest}"?` : `\`${help}\` lists the flags`}`);
}

function switchFlags(option: Option, value: unknown): string[] {
  const text = isScalar(value) ? String(value.value).toLowerCase() : '';
  if (text !== 'true' && text !== 'false') throw new Error('must be true or false');
  return text === 'true' ? [option.long!] : [];
}

function valueFlags(option: Option, value: unknown): string[] {
  const isRepeatable = option.parseArg === collectValues;
  const isCommaSeparated = isListFlag(option) || option.long === '--edge-ports';
  if (isSeq(value) && !isRepeatable && !isCommaSeparated) throw new Error('takes one value, not a list');
  const items = (isSeq(value) ? value.items : [value]).map(scalarText);
  if (items.length === 0) throw new Error('the list is empty; add a value or remove the key');
  return (isRepeatable ? items : [items.join(',')]).map((text) => {
    try {
      option.parseArg?.(text, undefined);
    } catch (error) {
      throw new Error(`invalid value ${JSON.stringify(text)}. ${(error as Error).message}`);
    }
    return `${option.long}=${text}`;
  });
}

function scalarText(node: unknown): string {
  if (node !== null && !isScalar(node)) throw new Error('must be text, written as on the command line');
  if (node === null || (node.type === 'PLAIN' && /^(|~|null)$/.test(String(node.value))))
    throw new Error('has no value; add one or remove the key');
  return String(node.value);
}
