/**
 * Builds Troupe's .deb: the application in /usr/lib/troupe, `troupe` on the PATH, and systemd units, none of which is
 * started.
 */
import { execFile } from 'node:child_process';
import { chmodSync, cpSync, globSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { LICENSES_FILE } from '../licenses/notices.js';
import { type Source, stageRuntimeFiles } from './runtime-files.js';
import { seal } from './seal.js';

const run = promisify(execFile);
const installDirectory = 'usr/lib/troupe';
export const INSTALLED_LICENSES = path.join(installDirectory, LICENSES_FILE);

/** Writes the installed application's file tree into `directory`. */
export async function stageInstalledFiles(source: Source, directory: string): Promise<void> {
  await stageRuntimeFiles(source, path.join(directory, installDirectory));
  mkdirSync(path.join(directory, 'usr/bin'), { recursive: true });
  symlinkSync('../lib/troupe/cli/troupe.sh', path.join(directory, 'usr/bin/troupe'));
}

/** Adds the systemd units, and the files that they expect in /etc/troupe. */
export function stageUnits(source: Source, directory: string): void {
  const systemd = path.join(source.root, 'deploy/systemd');
  for (const unit of globSync('*.service', { cwd: systemd }))
    cpSync(path.join(systemd, unit), path.join(directory, 'usr/lib/systemd/system', unit));
  cpSync(path.join(systemd, 'etc'), path.join(directory, installDirectory, 'deploy/systemd/etc'), { recursive: true });
}

/** Builds the package at `file`. `directory` is an empty staging directory. */
export async function makeDebianArchive(source: Source, directory: string, file: string): Promise<void> {
  await stageInstalledFiles(source, directory);
  stageUnits(source, directory);
  const debian = path.join(source.root, 'deploy/debian');
  cpSync(path.join(debian, 'needrestart.conf'), path.join(directory, 'etc/needrestart/conf.d/troupe.conf'));
  cpSync(path.join(directory, INSTALLED_LICENSES), path.join(directory, 'usr/share/doc/troupe/copyright'));
  const { stdout: size } = await run('du', ['-sk', '--apparent-size', directory]);
  for (const script of ['preinst', 'postinst', 'postrm']) {
    cpSync(path.join(debian, script), path.join(directory, 'DEBIAN', script));
    chmodSync(path.join(directory, 'DEBIAN', script), 0o755);
  }
  const values: Readonly<Record<string, string>> = {
    VERSION: source.version,
    ARCHITECTURE: source.architecture.debian,
    SIZE: size.split('\t')[0]!,
  };
  const control = readFileSync(path.join(debian, 'control'), 'utf8').replaceAll(/@(\w+)@/g, (_, name) => values[name]!);
  writeFileSync(path.join(directory, 'DEBIAN/control'), control);
  await packDebianTree(source, directory, file);
}

/** Packs a file tree that has its DEBIAN/control. */
export async function packDebianTree(source: Source, directory: string, file: string): Promise<void> {
  await seal(directory, source);
  // Debian 12 and later support zstd, which compresses fifty times as fast as xz for a quarter more size.
  const packing = ['--root-owner-group', '-Zzstd', '-z12', '--threads-max=1'];
  const env = { ...process.env, SOURCE_DATE_EPOCH: String(source.seconds) };
  await run('dpkg-deb', [...packing, '--build', directory, file], { env });
}
