/** Builds `troupe-helm`, the .deb with Helm and its licence that the offline installer contains. */
import { cpSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fetchHelm } from '../../features/helm/runner/fetch-helm.js';
import { fetchedHelmDirectory, PACKAGED_HELM_DIRECTORY, probeHelm } from '../../features/helm/runner/find-helm.js';
import { Progress } from '../../server/process/progress.js';
import { licenseTextIn } from '../licenses/components.js';
import { writeNotices } from '../licenses/notices.js';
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
  cpSync(path.join(target, 'LICENSE'), path.join(directory, 'usr/share/doc/troupe-helm/copyright'));
  const purl = `pkg:golang/helm.sh/helm/${helm.version.split('.')[0]}@${encodeURIComponent(helm.version)}`;
  const component = { name: 'helm', version: helm.version, purl, license: 'Apache-2.0', text: licenseTextIn(target) };
  writeNotices(source.root, 'troupe-helm', path.join(directory, 'usr/share/doc/troupe-helm'), [component]);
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
