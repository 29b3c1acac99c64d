/** Generates the command reference from the `--help` output of every command. */
import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { root } from '../../harness/source-rules.js';

export const cliPageFile = path.join(root, 'docs', 'reference', 'cli.md');

export async function cliPage(): Promise<string> {
  return `# Commands and flags\n\n\`npm run docs:cli\` generates this page from \`--help\`.\n${await sectionsOf([])}`;
}

async function sectionsOf(words: readonly string[]): Promise<string> {
  const main = path.join(root, 'build', 'bundle', 'main.js');
  const { stdout: help } = await promisify(execFile)(process.execPath, [main, ...words, '--help'], { cwd: root });
  let text = `\n## ${['troupe', ...words].join(' ')}\n\n\`\`\`\n${help.trimEnd()}\n\`\`\`\n`;
  const depthMax = words[0] === 'upgrade' ? 3 : 2;
  for (const name of words.length < depthMax ? subcommandsIn(help) : []) text += await sectionsOf([...words, name]);
  return text;
}

function subcommandsIn(help: string): string[] {
  const lists = help.split('\n\n').filter((part) => !/^(Arguments|Examples):/.test(part));
  return [...lists.join('\n').matchAll(/^ {2}([a-z][a-z-]*)(?:\|\S+)?(?: [[<]\S+)* {2}/gm)].map(([, name]) => name!);
}
