/** How users write Troupe's commands: the one place that knows how this installation is started. Every message that suggests a command asks here. */
import path from 'node:path';
import { isCheckout } from './installation.js';

/** What is taken without `--data`. */
const defaultDataFolder = './.troupe';

/** npm starts them in a checkout. */
const scripts: Readonly<Record<string, string>> = { up: 'npm start', down: 'npm run down', k: 'npm run k' };
/** npx finds what is installed in a project, where the shell doesn't. */
const installed = process.env['npm_command'] === 'exec' ? 'npx troupe' : 'troupe';

/** For a shell: `npm run down -- --purge`, or `troupe down --purge` where the package is installed. Arguments are quoted where that is needed. */
export function commandLine(command: string, args: readonly string[] = []): string {
  return commandText(command, args.map(shellWord).join(' '));
}

/** The same with arguments that are written for the shell already: `apply -f - < web.yaml`. */
export function commandText(command: string, args = '', inCheckout = isCheckout): string {
  const start = commandStart(command, inCheckout);
  return args === '' ? start.replace(/ --$/, '') : `${start} ${args}`;
}

/** The end of a command's help. `lines` are its arguments as a shell takes them. */
export function examples(command: string, lines: readonly string[]): string {
  return `\nExamples:\n${lines.map((line) => `  ${commandText(command, line)}`).join('\n')}\n`;
}

/** What stands before a command's arguments: `npm run k --`, `troupe k`. */
export function commandStart(command: string, inCheckout = isCheckout): string {
  if (!inCheckout) return `${installed} ${command}`.trimEnd();
  const script = scripts[command];
  return script === undefined ? `npm run troupe -- ${command}`.trimEnd() : `${script} --`;
}

/** `--data DIR`, or nothing for the folder that is taken without it. */
export function dataFlag(dataFolder: string): string[] {
  return dataFolder === path.resolve(defaultDataFolder) ? [] : ['--data', shownPath(dataFolder)];
}

/** A file as the user's shell finds it: relative below the shell's folder, whole elsewhere. npm may have started us in another folder than the shell's. */
export function shownPath(file: string): string {
  const folder = process.cwd();
  const relative = path.relative(folder, file);
  const isBelow = relative !== '' && !relative.startsWith('..') && !path.isAbsolute(relative);
  if (!isBelow || (process.env['INIT_CWD'] ?? folder) !== folder) return file;
  return relative.startsWith('-') ? `./${relative}` : relative;
}

/** One word, whatever is in it. */
export function shellWord(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`;
}
