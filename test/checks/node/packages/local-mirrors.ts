/** Copies of the Debian and npm packages that a machine without a network needs. apt and npm download them, once. */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { withPackages } from '../../../../tools/debian-package.js';
import { entryOf } from '../../../../tools/package/offline-installer.js';
import { cachedDirectory } from '../../../harness/platforms/debian-root.js';
import { SUITE } from './bare-debian.js';

const run = promisify(execFile);
const keyOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 8);

/** Returns a flat apt repository with the packages, and those of their dependencies that the system `root` lacks. */
export function aptRepository(root: string, names: readonly string[]): Promise<string> {
  const has = readFileSync(path.join(root, 'var/lib/dpkg/status'), 'utf8');
  return cachedDirectory(`apt-mirror-${keyOf(names.join() + has)}`, (directory) =>
    withPackages(directory, { names, suite: SUITE, has }, async (archives) => {
      const entries: string[] = [];
      for (const archive of archives) {
        const copy = path.join(directory, path.basename(archive).replaceAll(/[^\w.-]/g, '_'));
        cpSync(archive, copy);
        entries.push(await entryOf(copy));
      }
      writeFileSync(path.join(directory, 'Packages'), entries.join('\n'));
    }),
  );
}

interface LockedPackage {
  readonly name?: string;
  readonly version: string;
  readonly integrity?: string;
  readonly os?: string | readonly string[];
  readonly cpu?: string | readonly string[];
}

/** Returns the files of a registry at `url` with the lock file's packages for this machine, for serve-mirrors.ts. */
export function npmRepository(checkout: string, url: string): Promise<string> {
  const { packages } = JSON.parse(readFileSync(path.join(checkout, 'package-lock.json'), 'utf8'));
  const allows = (list: LockedPackage['os'], value: string) => {
    const names = [list ?? []].flat();
    return !names.includes(`!${value}`) && (names.includes(value) || names.every((name) => name.startsWith('!')));
  };
  const locked = Object.entries<LockedPackage>(packages)
    .filter(([, { integrity, os, cpu }]) => integrity && allows(os, 'linux') && allows(cpu, process.arch))
    .map(([location, entry]) => ({ ...entry, name: entry.name ?? location.split('node_modules/').at(-1)! }));
  const specs = [...new Set(locked.map(({ name, version }) => `${name}@${version}`))];
  return cachedDirectory(`npm-mirror-${keyOf(specs.join() + url)}`, async (directory) => {
    const npm = (...args: string[]) => run('npm', args, { cwd: checkout });
    // `npm pack` would take minutes. npm's cache names each archive after the hash that it has verified.
    const content = path.join((await npm('config', 'get', 'cache')).stdout.trim(), '_cacache/content-v2/sha512');
    const cachedFile = ({ integrity }: LockedPackage) => {
      const hash = Buffer.from(integrity!.replace('sha512-', ''), 'base64').toString('hex');
      return path.join(content, hash.slice(0, 2), hash.slice(2, 4), hash.slice(4));
    };
    const missing = locked.filter((entry) => !existsSync(cachedFile(entry)));
    if (missing.length > 0) await npm('cache', 'add', ...missing.map(({ name, version }) => `${name}@${version}`));
    mkdirSync(path.join(directory, 'index'));
    for (const [name, entries] of Map.groupBy(locked, (entry) => entry.name)) {
      const versions = entries.map((entry) => {
        const file = `${name.replaceAll(/[@/]/g, '_')}-${entry.version}.tgz`;
        cpSync(cachedFile(entry), path.join(directory, file));
        return [entry.version, { ...entry, dist: { tarball: url + file, integrity: entry.integrity } }];
      });
      const document = { name, 'dist-tags': { latest: entries[0]!.version }, versions: Object.fromEntries(versions) };
      writeFileSync(path.join(directory, 'index', encodeURIComponent(name)), JSON.stringify(document));
    }
  });
}
