import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { build } from 'esbuild';
import { bundledComponents, type Component } from '../../../tools/licenses/components.js';
import { readNotices } from '../../../tools/licenses/notices.js';
import { root } from '../../harness/source-rules.js';

async function componentOf(license: string | undefined, more: Record<string, string> = {}): Promise<Component> {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-licenses-'));
  try {
    const home = path.join(directory, 'node_modules/outer/node_modules/@shop/cart');
    mkdirSync(home, { recursive: true });
    const manifest = JSON.stringify({ name: '@shop/cart', version: '1.2.3', author: 'Jane', license });
    for (const [name, text] of Object.entries({ 'package.json': manifest, 'index.js': 'run();', ...more }))
      writeFileSync(path.join(home, name), text);
    const entryPoints = [path.join(home, 'index.js')];
    const { metafile } = await build({ entryPoints, absWorkingDir: root, bundle: true, write: false, metafile: true });
    return bundledComponents(root, [metafile])[0]!;
  } finally {
    rmSync(directory, { recursive: true });
  }
}

test('a bundled package is listed with its license and notice, or the standard terms', async (t) => {
  t.like(await componentOf('Apache-2.0', { 'LICENSE.md': 'Terms', NOTICE: 'Credits' }), {
    purl: 'pkg:npm/%40shop/cart@1.2.3',
    text: 'Terms\n\nCredits',
  });
  for (const license of ['MIT', 'ISC', 'Unlicense']) {
    const { text } = await componentOf(license);
    t.regex(text, /^This package, by Jane,.*THE SOFTWARE IS PROVIDED/s);
    t.notRegex(text, /^Copyright/m);
  }
});

test('a package without a license, or without its text, cannot be bundled', async (t) => {
  const refusal = { message: /^cannot bundle @shop\/cart 1\.2\.3/ };
  for (const license of [undefined, '', 'UNLICENSED'])
    await t.throwsAsync(componentOf(license, { LICENSE: 'Mine' }), refusal);
  await t.throwsAsync(componentOf('BSD-3-Clause', { NOTICE: 'Credits' }), refusal);
});

test('the bundles list each documented dependency with its version and license text', (t) => {
  const read = (name: string): string => readFileSync(path.join(root, name), 'utf8');
  const { devDependencies } = JSON.parse(read('package.json'));
  const [, bundle, dashboard] = read('docs/development/dependencies.md').split(/^## /m);
  for (const [directory, section] of Object.entries({ bundle, dashboard })) {
    const listed = readNotices(path.join(root, 'build', directory));
    for (const [, name] of section!.matchAll(/^\| `(?!lmdb`)([^`]+)` \|/gm)) {
      const found = listed.find((each) => each.name === name && each.version === devDependencies[name]);
      t.true(found !== undefined && read(`build/${directory}/licenses.txt`).includes(found.text), name);
    }
  }
});
