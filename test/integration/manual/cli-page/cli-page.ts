/** Generates the command reference from the `--help` output of every command. */
import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { root } from '../../../harness/source-rules.js';
import { sectionOf } from './command-section.js';

export const cliPageFile = path.join(root, 'docs', 'reference', 'cli.md');

const INTRODUCTION = `# Commands and flags

\`npm run docs:cli\` generates this page from \`--help\`, which every command takes. A flag that several
commands share is described once, and the others link to it.
`;

type Help = readonly [command: string, text: string];

export function cliPage(helps: readonly Help[]): string {
  const owners = new Map<string, string>();
  return INTRODUCTION + helps.map(([command, text]) => sectionOf(command, text, owners)).join('');
}

/** The help of a command and of all commands below it. */
export async function readHelps(words: readonly string[] = []): Promise<Help[]> {
  const main = path.join(root, 'build', 'bundle', 'main.js');
  const { stdout: help } = await promisify(execFile)(process.execPath, [main, ...words, '--help'], { cwd: root });
  const helps: Help[] = [[['troupe', ...words].join(' '), help]];
  const depthMax = words[0] === 'upgrade' || words[1] === 'rehearse' ? 3 : 2;
  for (const name of words.length < depthMax ? subcommandsIn(help) : [])
    helps.push(...(await readHelps([...words, name])));
  return helps;
}

function subcommandsIn(help: string): string[] {
  const lists = help.split('\n\n').filter((part) => !/^(Arguments|Examples):/.test(part));
  return [...lists.join('\n').matchAll(/^ {2}([a-z][a-z-]*)(?:\|\S+)?(?: [[<]\S+)* {2}/gm)].map(([, name]) => name!);
}
