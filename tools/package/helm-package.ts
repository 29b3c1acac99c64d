/** Builds `troupe-helm`, the .deb with Helm and its licence that the offline installer contains. */
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fetchHelm } from '../../features/helm/runner/fetch-helm.js';
import { fetchedHelmDirectory, PACKAGED_HELM_DIRECTORY, probeHelm } from '../../features/helm/runner/find-helm.js';
import { Progress } from '../../server/process/progress.js';
import { type Component, licenseTextIn } from '../licenses/components.js';
import { readGoBuildInfo } from '../licenses/go-build-info.js';
import { downloadGoSources, goComponents, UNKNOWN_LICENSE } from '../licenses/go-components.js';
import { LICENSES_FILE, writeNotices } from '../licenses/notices.js';
import { packDebianTree } from './debian-archive.js';
import type { Source } from './runtime-files.js';

const FILES = ['helm', 'LICENSE'];

/** Packs the copy that `troupe helm --fetch` installed, or else downloads one. `directory` must not exist. */
export async function makeHelmPackage(source: Source, directory: string, file: string): Promise<void> {
  const [fetched, target] = [fetchedHelmDirectory(), path.join(directory, PACKAGED_HELM_DIRECTORY)];
  if (FILES.every((name) => existsSync(path.join(fetched, name))))
    for (const name of FILES) cpSync(path.join(fetched, name), path.join(target, name), { dereference: true });
  else
    await fetchHelm(target, new Progress()).catch(({ message }: Error) => {
      throw new Error(`${message}. Set TROUPE_HELM_DIR to a directory with ${FILES.join(' and ')}`);
    });
  const helm = await probeHelm(path.join(target, 'helm'));
  if ('reason' in helm) throw new Error(helm.reason.replace(target, fetched));
  const purl = `pkg:golang/helm.sh/helm/${helm.version.split('.')[0]}@${encodeURIComponent(helm.version)}`;
  const component = { name: 'helm', version: helm.version, purl, license: 'Apache-2.0', text: licenseTextIn(target) };
  const documents = path.join(directory, 'usr/share/doc/troupe-helm');
  mkdirSync(documents, { recursive: true });
  writeNotices(source.root, 'troupe-helm', documents, [component, ...(await modulesOf(helm.path))]);
  cpSync(path.join(documents, LICENSES_FILE), path.join(documents, 'copyright'));
  const control = [
    'Package: troupe-helm',
    `Version: ${helm.version.slice(1)}`,
    `Architecture: ${source.architecture.debian}`,
    'Section: admin',
    'Priority: optional',
    'Maintainer: Troupe <root@localhost>',
    'Description: Helm, for Troupe',
    ` The Helm project's executable, unchanged, in ${PACKAGED_HELM_DIRECTORY}.`,
  ];
  mkdirSync(path.join(directory, 'DEBIAN'));
  writeFileSync(path.join(directory, 'DEBIAN/control'), `${control.join('\n')}\n`);
  await packDebianTree(source, directory, file);
}

/** Warns if license texts are missing. They need Go and its proxy, which a build without internet access may lack. */
async function modulesOf(helm: string): Promise<Component[]> {
  const info = readGoBuildInfo(readFileSync(helm));
  if (!info) throw new Error("cannot list Helm's Go modules: put Helm's own executable into TROUPE_HELM_DIR");
  const progress = new Progress();
  const sources = await progress.step("Fetching the licenses of Helm's Go modules", () =>
    downloadGoSources(info.modules),
  );
  const components = goComponents(info, sources);
  const missing = components.filter(({ text }) => text === UNKNOWN_LICENSE);
  if (missing.length > 0)
    progress.print(
      `Warning: the license texts of ${missing.length} of Helm's ${components.length} Go modules are missing, such as that of ${missing[0]!.name}. Before you distribute this package, build it where \`go mod download\` works.`,
    );
  return components;
}
