/**
 * Prints the path of Node 26 for troupe.sh, and downloads it the first time. Runs on Node 18. The npm package cannot
 * depend on Node's packages, because npm would link their `node` into the project's own PATH.
 */
import { accessSync, chmodSync, constants, copyFileSync, mkdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { renameDurablySync } from '../../runtime/process/atomic-file.js';
import { stderr, stdout } from '../../server/process/terminal.js';
import { type PinnedPackage, withNpmPackage } from './with-npm-package.js';

const here = path.dirname(fileURLToPath(import.meta.url));

async function provideNode(): Promise<string> {
  const platform = `${process.platform}-${process.arch}`;
  const pins: Readonly<Record<string, PinnedPackage>> = JSON.parse(readFileSync(path.join(here, 'pins.json'), 'utf8'));
  const pin = pins[platform];
  if (!pin) throw new Error(`npm has no Node 26 package for ${platform}`);
  if (process.platform === 'linux' && !hasGlibc())
    throw new Error("npm's Node 26 needs glibc, which this system lacks (on Alpine, run `apk add nodejs`)");
  const file = path.join(directoryFor(pin), 'node');
  const owner = statSync(file, { throwIfNoEntry: false })?.uid;
  if (owner === process.getuid?.()) return file;
  // Root must not run a file from the home directory of the user who called sudo.
  if (owner !== undefined) throw new Error(`${file} belongs to another user`);
  stderr.line(`Downloading Node ${pin.version} with npm to ${path.dirname(file)} (only once) …`);
  await withNpmPackage(pin, process.cwd(), (directory) => install(path.join(directory, 'bin', 'node'), file));
  return file;
}

function hasGlibc(): boolean {
  // Otherwise the report resolves the addresses of open sockets.
  const report = Object.assign(process.report, { excludeNetwork: true }).getReport();
  return (report as { header: { glibcVersionRuntime?: string } }).header.glibcVersionRuntime !== undefined;
}

/** In the package, troupe.sh finds it for every user, and an upgrade removes it. */
function directoryFor({ name, version }: PinnedPackage): string {
  const build = path.dirname(here);
  try {
    accessSync(build, constants.W_OK);
    return path.join(build, '.node');
  } catch {
    return path.join(
      process.env['XDG_CACHE_HOME'] || path.join(homedir(), '.cache'),
      'troupe-node',
      `${name}-${version}`,
    );
  }
}

/** Several processes may do this at once. Modes are set explicitly, because the cluster's own users run this file. */
function install(source: string, file: string): void {
  if (mkdirSync(path.dirname(file), { recursive: true })) chmodSync(path.dirname(file), 0o755);
  const temporary = `${file}.${process.pid}.new`;
  try {
    copyFileSync(source, temporary);
    chmodSync(temporary, 0o755);
    renameDurablySync(temporary, file);
  } finally {
    rmSync(temporary, { force: true });
  }
}

try {
  stdout.line(await provideNode());
} catch (error) {
  stderr.line(
    `troupe: cannot replace Node ${process.versions.node}: ${(error as Error).message}. Put Node 26 or newer on the PATH`,
  );
  process.exitCode = 1;
}
