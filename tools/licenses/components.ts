/** Finds the third-party code in a bundle. The bundlers load this file uncompiled, so it imports no other source file. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { Metafile } from 'esbuild';

export interface Component {
  readonly name: string;
  readonly version: string;
  /** The identifiers by which scanners look up vulnerabilities. */
  readonly purl: string;
  readonly cpe?: string;
  /** An SPDX expression, or NOASSERTION if only the text is known. */
  readonly license: string;
  readonly text: string;
}

const LICENSE_FILE = /^((un)?licen[cs]e|copying)/i;
const NOTICE_FILE = /^(notice|copyright)/i;
/** For packages that only name their license: a dependency that has its standard terms, and their first words. */
const STANDARD_TERMS: ReadonlyMap<string, readonly [string, string]> = new Map([
  ['MIT', ['react', 'Permission is hereby granted']],
  ['ISC', ['yaml', 'Permission to use']],
  ['Unlicense', ['tweetnacl', 'This is free']],
]);

const read = (...parts: string[]): string => readFileSync(path.resolve(...parts), 'utf8').trim();

/** The directory's license files and notices. Empty if it has no license file. */
export function licenseTextIn(directory: string): string {
  const names = readdirSync(directory, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? [] : entry.name,
  );
  const textOf = (pattern: RegExp): string =>
    names
      .filter((name) => pattern.test(name))
      .sort()
      .map((name) => read(directory, name))
      .join('\n\n');
  const license = textOf(LICENSE_FILE);
  return license && `${license}\n\n${textOf(NOTICE_FILE)}`.trim();
}

/** Describes the package in `directory`. `root` is the checkout. Throws if its license or the text is unknown. */
export function npmComponent(root: string, directory: string): Component {
  const { name, version, license, author } = JSON.parse(read(root, directory, 'package.json'));
  const isLicensed = typeof license === 'string' && !/^(UNLICENSED|SEE |$)/.test(license);
  const text =
    isLicensed && (licenseTextIn(path.resolve(root, directory)) || standardText(root, license, author?.name ?? author));
  if (!text) throw new Error(`cannot bundle ${name} ${version}: ${directory} has no license, or not its text`);
  return { name, version, purl: `pkg:npm/${name.replace('@', '%40')}@${version}`, license, text };
}

function standardText(root: string, license: string, author: string | undefined): string | undefined {
  const [source, start] = STANDARD_TERMS.get(license) ?? [];
  const [, terms] = source && start ? licenseTextIn(path.join(root, 'node_modules', source)).split(start) : [];
  const subject = author ? `This package, by ${author},` : 'This package';
  return terms && `${subject} has no license file. The license that it names has these terms:\n\n${start}${terms}`;
}

/** The directories of the npm packages to which the files belong. */
export const packageDirectoriesOf = (files: readonly string[]): string[] => [
  ...new Set(files.flatMap((file) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(file)?.[0] ?? [])),
];

/** The metafiles' paths must be relative to `root`. */
export function bundledComponents(root: string, metafiles: readonly Metafile[]): Component[] {
  const files = metafiles.flatMap(({ outputs }) => Object.values(outputs).flatMap(({ inputs }) => Object.keys(inputs)));
  const ofKubernetes = (name: string, version: string): Component => ({
    name,
    version,
    purl: `pkg:generic/${name}@${version}`,
    license: 'Apache-2.0',
    text: `Copyright The Kubernetes Authors\n\n${read(root, 'LICENSE')}`,
  });
  const directories = packageDirectoriesOf(files);
  const crds = files.filter((file) => file.includes('/gateway-api-packed.'));
  return [
    ...directories.map((directory) => npmComponent(root, directory)),
    ...crds.map((file) => ofKubernetes('gateway-api-crds', /Gateway API ([\d.]+)/.exec(read(root, file))![1]!)),
    // All of Troupe is built on the types that are generated from this file.
    ofKubernetes('kubernetes-api-types', JSON.parse(read(root, 'tools/openapi/kubernetes-types.json')).version),
  ];
}
