/** `npm run package -- deb`: builds self-contained Troupe packages that include Node. */
import { mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Progress } from '../../server/process/progress.js';
import { debianArchitecture } from './architecture.js';
import { makeDebianArchive } from './debian-archive.js';
import { makeImageArchive } from './image-archive.js';
import { makeOfflineInstaller } from './offline-installer.js';
import { type Source, readSource } from './runtime-files.js';
import { makeSingleFile } from './single-file.js';

const formats: Readonly<
  Record<
    string,
    {
      readonly nameOf: (version: string, architecture: string) => string;
      readonly create: (source: Source, directory: string, file: string) => Promise<void>;
    }
  >
> = {
  deb: { nameOf: (version, architecture) => `troupe_${version}_${architecture}.deb`, create: makeDebianArchive },
  file: { nameOf: (version, architecture) => `troupe-${version}-${architecture}`, create: makeSingleFile },
  image: {
    nameOf: (version, architecture) => `troupe-${version}-${architecture}-image.tar.gz`,
    create: makeImageArchive,
  },
  offline: {
    nameOf: (version, architecture) => `troupe-${version}-${architecture}-offline`,
    create: makeOfflineInstaller,
  },
};
const root = path.resolve(import.meta.dirname, '..', '..', '..');
const progress = new Progress();

async function main(names: readonly string[]): Promise<void> {
  if (names.length === 0 || names.some((name) => !formats[name]))
    throw new Error(
      `specify the packages to build; to build all, run \`npm run package -- ${Object.keys(formats).join(' ')}\``,
    );
  const source = await readSource(root);
  const directory = path.join(root, 'build', 'packages');
  mkdirSync(directory, { recursive: true });
  for (const name of names) {
    const { nameOf, create } = formats[name]!;
    const file = path.join(directory, nameOf(source.version, debianArchitecture()));
    const temporary = mkdtempSync(path.join(tmpdir(), 'troupe-package-'));
    try {
      await progress.step(`Building ${path.relative(root, file)}`, () => create(source, temporary, file));
    } finally {
      rmSync(temporary, { recursive: true, force: true });
    }
    progress.print(`  ${(statSync(file).size / 1e6).toFixed(0)} MB`);
  }
}

try {
  await main(process.argv.slice(2));
} catch (error) {
  progress.print(`troupe: ${(error as Error).message}`);
  process.exitCode = 1;
}
