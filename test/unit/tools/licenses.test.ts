import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { build } from 'esbuild';
import { bundledComponents, type Component } from '../../../tools/licenses/components.js';
import { readGoBuildInfo } from '../../../tools/licenses/go-build-info.js';
import { goComponents, UNKNOWN_LICENSE } from '../../../tools/licenses/go-components.js';
import { readNotices } from '../../../tools/licenses/notices.js';
import { runtimeComponents } from '../../../tools/package/runtime-components.js';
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
    for (const [, name] of section!.matchAll(/^\| `(?!lmdb`)([^`]+)` \|/gm)) {
      const home = name === 'amaro' ? 'build/sdk-package' : `build/${directory}`;
      const listed = readNotices(path.join(root, home));
      const found = listed.find((each) => each.name === name && each.version === devDependencies[name]);
      t.true(found !== undefined && read(`${home}/licenses.txt`).includes(found.text), name);
    }
  }
});

test('the first start installs every direct dependency that is in a bundle', (t) => {
  const dependenciesOf = (directory: string): string[] =>
    Object.keys(JSON.parse(readFileSync(path.join(root, directory, 'package.json'), 'utf8')).devDependencies);
  const [direct, forStart] = ['.', 'tools/start-packages'].map(dependenciesOf);
  const bundled = ['bundle', 'dashboard', 'sdk-package'].flatMap((name) => readNotices(path.join(root, 'build', name)));
  t.deepEqual(
    bundled.map(({ name }) => name).filter((name) => direct!.includes(name) && !forStart!.includes(name)),
    [],
  );
});

test('a package lists the code that its dependencies have compiled in', (t) => {
  const staged = mkdtempSync(path.join(tmpdir(), 'troupe-licenses-'));
  t.teardown(() => rmSync(staged, { recursive: true }));
  mkdirSync(path.join(staged, 'node_modules/troupe'), { recursive: true });
  const listed = runtimeComponents(root, staged);
  for (const name of ['node-addon-api', 'liblmdb', 'lz4'])
    t.regex(listed.find((each) => each.name === name)?.text ?? '', /copyright/i, name);
});

/** The first copy of the marker is only a string, as in a program that reads such lists itself. */
function goExecutable(lines: readonly string[]): Buffer {
  const header = Buffer.from('\xff Go buildinf:\x08\x02'.padEnd(32, '\0'), 'latin1');
  const list = Buffer.from(lines.map((line) => `${line.replaceAll(' ', '\t')}\n`).join(''));
  const length = Buffer.of(0x80 | (list.length & 0x7f), list.length >> 7);
  return Buffer.concat([header, header, Buffer.from('\x08go1.26.3'), length, list]);
}

test("a Go executable's modules are listed, each with the license of the source that has its hash", (t) => {
  const executable = goExecutable([
    'mod example.com/main (devel) ',
    'dep golang.org/x/net v0.1.0 h1:net',
    'dep example.com/old v1.0.0',
    '=> example.com/fork v2.0.0+incompatible h1:fork',
    'dep example.com/local v1.1.0',
    '=> ../local (devel) ',
    'build GOOS=linux',
  ]);
  const sources = [
    { Path: 'golang.org/x/net', Version: 'v0.1.0', Sum: 'h1:net', Dir: root },
    { Path: 'example.com/fork', Version: 'v2.0.0+incompatible', Sum: 'h1:other', Dir: root },
  ];
  const license = readFileSync(path.join(root, 'LICENSE'), 'utf8').trim();
  t.deepEqual(
    goComponents(readGoBuildInfo(executable)!, sources).map(({ purl, text }) => [purl, text]),
    [
      ['pkg:golang/golang.org/x/net@v0.1.0', license],
      ['pkg:golang/example.com/fork@v2.0.0%2Bincompatible', UNKNOWN_LICENSE],
      ['pkg:golang/example.com/local@v1.1.0', UNKNOWN_LICENSE],
      ['pkg:golang/stdlib@1.26.3', license],
    ],
  );
  t.is(readGoBuildInfo(executable.subarray(0, -1)), undefined);
  t.is(readGoBuildInfo(Buffer.from('#!/bin/sh')), undefined);
});
