/** Builds `troupe-helm` and `troupe-restic`, the offline installer's packages of these programs and their licences. */
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fetchHelm } from '../../features/helm/runner/fetch-helm.js';
import { HELM } from '../../features/helm/runner/find-helm.js';
import { RESTIC } from '../../features/backups/restic/find-restic.js';
import {
  fetchedDirectory,
  type FoundProgram,
  packagedDirectory,
  type Program,
  probeProgram,
} from '../../server/dependencies/find-program.js';
import { Progress } from '../../server/process/progress.js';
import { type Component, licenseTextIn } from '../licenses/components.js';
import { readGoBuildInfo } from '../licenses/go-build-info.js';
import { downloadGoSources, goComponents, UNKNOWN_LICENSE } from '../licenses/go-components.js';
import { LICENSES_FILE, writeNotices } from '../licenses/notices.js';
import { packDebianTree } from './debian-archive.js';
import type { Source } from './runtime-files.js';

interface PackedProgram extends Program {
  readonly found: FoundProgram;
  readonly component: Component;
}

const FILES = ['helm', 'LICENSE'];

/** Packs the copy that `troupe helm --fetch` installed, or else downloads one. `directory` must not exist. */
export async function makeHelmPackage(source: Source, directory: string, file: string): Promise<void> {
  const [fetched, target] = [fetchedDirectory(HELM), path.join(directory, packagedDirectory(HELM))];
  if (FILES.every((name) => existsSync(path.join(fetched, name))))
    for (const name of FILES) cpSync(path.join(fetched, name), path.join(target, name), { dereference: true });
  else
    await fetchHelm(target, new Progress()).catch(({ message }: Error) => {
      throw new Error(`${message}. Set TROUPE_HELM_DIR to a directory with ${FILES.join(' and ')}`);
    });
  const helm = await probeProgram(HELM, path.join(target, 'helm'));
  if ('reason' in helm) throw new Error(helm.reason.replace(target, fetched));
  const purl = `pkg:golang/helm.sh/helm/${helm.version.split('.')[0]}@${encodeURIComponent(helm.version)}`;
  const component = { name: 'helm', version: helm.version, purl, license: 'Apache-2.0', text: licenseTextIn(target) };
  await pack(source, { ...HELM, found: helm, component }, directory, file);
}

/** Packs the copy that `troupe backup fetch-restic` installed. Returns false if there is none. */
export async function makeResticPackage(source: Source, directory: string, file: string): Promise<boolean> {
  const fetched = fetchedDirectory(RESTIC);
  if (!process.env[RESTIC.directoryVariable] && !existsSync(path.join(fetched, 'restic'))) return false;
  const found = await probeProgram(RESTIC, path.join(fetched, 'restic'));
  if ('reason' in found) throw new Error(found.reason);
  cpSync(found.path, path.join(directory, packagedDirectory(RESTIC), 'restic'), { dereference: true });
  // restic's download has no licence, but its source has.
  const module = { path: 'github.com/restic/restic', version: `v${found.version}`, sum: 'unknown' };
  const text = licenseTextIn(fetched) || licenseTextIn((await downloadGoSources([module]))[0]?.Dir ?? fetched);
  if (!text) throw new Error(`cannot pack restic without its license: install Go, or put its LICENSE into ${fetched}`);
  const purl = `pkg:golang/${module.path}@${module.version}`;
  const component = { name: 'restic', version: found.version, purl, license: 'BSD-2-Clause', text };
  await pack(source, { ...RESTIC, found, component }, directory, file);
  return true;
}

async function pack(source: Source, program: PackedProgram, directory: string, file: string): Promise<void> {
  const { title, found, component } = program;
  const name = `troupe-${program.name}`;
  const documents = path.join(directory, 'usr/share/doc', name);
  mkdirSync(documents, { recursive: true });
  writeNotices(source.root, name, documents, [component, ...(await modulesOf(program))]);
  cpSync(path.join(documents, LICENSES_FILE), path.join(documents, 'copyright'));
  const control = [
    `Package: ${name}`,
    `Version: ${found.version.replace(/^v/, '')}`,
    `Architecture: ${source.architecture.debian}`,
    'Section: admin',
    'Priority: optional',
    'Maintainer: Troupe <root@localhost>',
    `Description: ${title}, for Troupe`,
    ` The ${title} project's executable, unchanged, in ${packagedDirectory(program)}.`,
  ];
  mkdirSync(path.join(directory, 'DEBIAN'));
  writeFileSync(path.join(directory, 'DEBIAN/control'), `${control.join('\n')}\n`);
  await packDebianTree(source, directory, file);
}

/** Warns if license texts are missing. They need Go and its proxy, which a build without internet access may lack. */
async function modulesOf({ title, found, directoryVariable }: PackedProgram): Promise<Component[]> {
  const info = readGoBuildInfo(readFileSync(found.path));
  if (!info)
    throw new Error(`cannot list ${title}'s Go modules: put ${title}'s own executable into ${directoryVariable}`);
  const progress = new Progress();
  const sources = await progress.step(`Fetching the licenses of ${title}'s Go modules`, () =>
    downloadGoSources(info.modules),
  );
  const components = goComponents(info, sources);
  const missing = components.filter(({ text }) => text === UNKNOWN_LICENSE);
  if (missing.length > 0)
    progress.print(
      `Warning: the license texts of ${missing.length} of ${title}'s ${components.length} Go modules are missing, such as that of ${missing[0]!.name}. Before you distribute this package, build it where \`go mod download\` works.`,
    );
  return components;
}
