/**
 * Writes `licenses.txt` for people, and `sbom.cdx.json` (CycloneDX) for scanners. Neither has a time or a serial number,
 * so builds stay reproducible. The bundlers load this file uncompiled, so it imports only types from other source files.
 */
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Component } from './components.js';

export const LICENSES_FILE = 'licenses.txt';
const LIST_FILE = 'sbom.cdx.json';

const toEntry = ({ license, text, ...identity }: Component) =>
  ({
    type: 'library',
    'bom-ref': identity.purl,
    ...identity,
    licenses: license === 'NOASSERTION' ? undefined : [{ expression: license }],
    evidence: { licenses: [{ license: { name: license, text: { content: text } } }] },
  }) as const;

/** `name` names the part of the checkout `root` that is in `directory`. Throws if a component has no license text. */
export function writeNotices(root: string, name: string, directory: string, components: readonly Component[]): void {
  const all = [...new Map(components.map((each) => [each.purl, each])).values()].sort((a, b) =>
    a.purl < b.purl ? -1 : 1,
  );
  const unlicensed = all.find(({ text }) => !text);
  if (unlicensed) throw new Error(`cannot bundle ${unlicensed.name}: its license text is missing`);
  const { version, license } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));
  const own = { name, version, license, text: readFileSync(path.join(root, 'LICENSE'), 'utf8').trim() };
  const metadata = { component: { type: 'application', name, version, licenses: [{ expression: license }] } };
  const list = { bomFormat: 'CycloneDX', specVersion: '1.5', version: 1, metadata, components: all.map(toEntry) };
  const sections = [own, ...all].map((each) => `${each.name} ${each.version} (${each.license})\n\n${each.text}\n`);
  writeAtomically(path.join(directory, LIST_FILE), `${JSON.stringify(list, undefined, 2)}\n`);
  writeAtomically(path.join(directory, LICENSES_FILE), sections.join(`\n${'-'.repeat(80)}\n\n`));
}

/** Reads what `writeNotices` wrote. */
export function readNotices(directory: string): Component[] {
  const entries: ReturnType<typeof toEntry>[] = JSON.parse(
    readFileSync(path.join(directory, LIST_FILE), 'utf8'),
  ).components;
  return entries.map(({ name, version, purl, cpe, evidence }) => {
    const [{ license }] = evidence.licenses;
    return { name, version, purl, cpe, license: license.name, text: license.text.content };
  });
}

/** A running server never reads a partly written file. */
export function writeAtomically(file: string, contents: string | Uint8Array): void {
  writeFileSync(`${file}.tmp`, contents);
  renameSync(`${file}.tmp`, file);
}
