/** Builds Troupe's .rpm, which has the same files and scripts as the .deb. */
import { execFile } from 'node:child_process';
import { cpSync, globSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { onPath } from '../../server/dependencies/inspect-dependency.js';
import { INSTALLED_LICENSES, stageInstalledFiles, stageUnits } from './debian-archive.js';
import type { Source } from './runtime-files.js';
import { seal } from './seal.js';

const run = promisify(execFile);

/** rpm forbids a dash in a version, and sorts a tilde as semver sorts a pre-release. */
export const rpmVersion = (version: string): string => version.replaceAll('-', '~');

/** Builds the package at `file`. `directory` is an empty staging directory. */
export async function makeRpmArchive(source: Source, directory: string, file: string): Promise<void> {
  if (!onPath('rpmbuild'))
    throw new Error('rpmbuild is not installed: run `apt-get install rpm` or `dnf install rpm-build`');
  const [staged, spec] = [path.join(directory, 'staged'), path.join(directory, 'troupe.spec')];
  await stageInstalledFiles(source, staged);
  stageUnits(source, staged);
  cpSync(path.join(source.root, 'LICENSE'), path.join(staged, 'usr/share/licenses/troupe/LICENSE'));
  symlinkSync(`../../../../${INSTALLED_LICENSES}`, path.join(staged, 'usr/share/licenses/troupe/licenses.txt'));
  await seal(staged, source);
  writeFileSync(spec, specOf(source));
  const macros = {
    staged,
    _topdir: directory,
    _dbpath: path.join(directory, 'database'),
    // As for the .deb. RHEL 9 and later support zstd.
    _binary_payload: 'w12.zstdio',
    _buildhost: 'localhost',
    use_source_date_epoch_as_buildtime: '1',
    clamp_mtime_to_source_date_epoch: '1',
  };
  const defines = Object.entries(macros).flatMap(([name, value]) => ['--define', `${name} ${value}`]);
  const env = { ...process.env, SOURCE_DATE_EPOCH: String(source.seconds) };
  await run('rpmbuild', ['--quiet', '-bb', '--target', `${source.architecture.rpm}-linux`, ...defines, spec], { env });
  cpSync(globSync(path.join(directory, 'RPMS/*/*.rpm'))[0]!, file);
}

function specOf({ root, version, seconds }: Source): string {
  const read = (name: string) => readFileSync(path.join(root, 'deploy', name), 'utf8');
  const script = (name: string) => read(`debian/${name}`).replace('#!/bin/sh\n', '').replaceAll('%', '%%').trimEnd();
  const [weekday, day, month, year] = new Date(seconds * 1_000).toUTCString().split(/,? /);
  const values: Readonly<Record<string, string>> = {
    VERSION: rpmVersion(version),
    DATE: `${weekday} ${month} ${day} ${year}`,
    PREINST: script('preinst'),
    POSTINST: script('postinst'),
    POSTRM: script('postrm'),
  };
  return read('rpm/troupe.spec').replaceAll(/@([A-Z]+)@/g, (_, name) => values[name]!);
}
