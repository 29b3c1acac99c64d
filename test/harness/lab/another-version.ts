/** Disguises the current build as a later version, for upgrades in a lab. */
import assert from 'node:assert/strict';
import { appendFileSync, cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { type Release, release } from '../../../schemas/release.js';
import { root } from '../source-rules.js';

const inBundle = ({ version, format, formatOldest }: Release): string =>
  `{version:"${version}",format:${format},formatOldest:${formatOldest}}`;

/** Returns its directory, which is deleted at exit. The content differs, so the build has another ID. */
export function anotherVersion(its: Release = release): string {
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-next-'));
  process.once('exit', () => rmSync(folder, { recursive: true }));
  for (const name of ['build/bundle', 'build/dashboard', 'build/schemas/openapi/generated', 'cli/node-flags'])
    cpSync(path.join(root, name), path.join(folder, name), { recursive: true });
  const bundle = path.join(folder, 'build', 'bundle');
  const files = readdirSync(bundle).map((name) => path.join(bundle, name));
  const saying = files.filter((file) => readFileSync(file, 'utf8').includes(inBundle(release)));
  assert.notEqual(saying.length, 0, 'no file of the bundle contains the release');
  for (const file of saying) writeFileSync(file, readFileSync(file, 'utf8').replace(inBundle(release), inBundle(its)));
  appendFileSync(path.join(bundle, 'main.js'), `\n// The next version: ${inBundle(its)}\n`);
  return folder;
}
