/** `npm run package -- deb rpm [--arch amd64,arm64]`: builds self-contained Troupe packages that include Node. */
import { mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { Progress } from '../../server/process/progress.js';
import { findArchitecture } from './architecture.js';
import { makeDebianArchive } from './debian-archive.js';
import { makeImageArchive } from './image-archive.js';
import { makeOfflineInstaller } from './offline-installer.js';
import { makeRpmArchive, rpmVersion } from './rpm-archive.js';
import { type Source, readSource } from './runtime-files.js';
import { makeSingleFile } from './single-file.js';

interface Format {
  readonly nameOf: (source: Source) => string;
  readonly create: (source: Source, directory: string, file: string) => Promise<void>;
  /** It contains this machine's Debian packages, so it cannot be built for another architecture. */
  readonly isNativeOnly?: boolean;
}

const stem = ({ version, architecture }: Source): string => `troupe-${version}-${architecture.debian}`;

const formats: Readonly<Record<string, Format>> = {
  deb: {
    nameOf: ({ version, architecture }) => `troupe_${version}_${architecture.debian}.deb`,
    create: makeDebianArchive,
  },
  rpm: {
    nameOf: ({ version, architecture }) => `troupe-${rpmVersion(version)}-1.${architecture.rpm}.rpm`,
    create: makeRpmArchive,
  },
  file: { nameOf: stem, create: makeSingleFile },
  image: { nameOf: (source) => `${stem(source)}-image.tar.gz`, create: makeImageArchive, isNativeOnly: true },
  offline: { nameOf: (source) => `${stem(source)}-offline`, create: makeOfflineInstaller, isNativeOnly: true },
};
const root = path.resolve(import.meta.dirname, '..', '..', '..');
const progress = new Progress();

async function main(args: string[]): Promise<void> {
  const options = { arch: { type: 'string', multiple: true } } as const;
  const { positionals: names, values } = parseArgs({ args, options, allowPositionals: true });
  if (names.length === 0 || names.some((name) => !Object.hasOwn(formats, name)))
    throw new Error(
      `specify the packages to build; to build all, run \`npm run package -- ${Object.keys(formats).join(' ')}\``,
    );
  const architectures = (values.arch ?? [process.arch]).flatMap((list) => list.split(',')).map(findArchitecture);
  const [foreign, native] = [
    architectures.find(({ cpu }) => cpu !== process.arch),
    names.find((name) => formats[name]!.isNativeOnly),
  ];
  if (foreign && native)
    throw new Error(`cannot build ${native} for ${foreign.debian} here: build it on an ${foreign.debian} machine`);
  for (const architecture of architectures) {
    const source = await readSource(root, architecture);
    for (const name of names) await build(formats[name]!, source);
  }
}

async function build({ nameOf, create }: Format, source: Source): Promise<void> {
  const file = path.join(root, 'build', 'packages', nameOf(source));
  mkdirSync(path.dirname(file), { recursive: true });
  const temporary = mkdtempSync(path.join(tmpdir(), 'troupe-package-'));
  try {
    await progress.step(`Building ${path.relative(root, file)}`, () => create(source, temporary, file));
  } finally {
    rmSync(temporary, { recursive: true, force: true });
  }
  progress.print(`  ${(statSync(file).size / 1e6).toFixed(0)} MB`);
}

try {
  await main(process.argv.slice(2));
} catch (error) {
  progress.print(`troupe: ${(error as Error).message}`);
  process.exitCode = 1;
}
