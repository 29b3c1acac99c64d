import { existsSync, globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { root } from '../../harness/source-rules.js';

const proseCharactersMax = 200;
/** Written by `npm run docs:api`. */
const generated = 'docs/reference/api.md';
const rooms = '{actors,bench,bus,cli,gateway,node-agent,runtime,schemas,test}';
const written = ['*.md', 'docs/*.md', `${rooms}/**/README.md`, 'deploy/**/README.md'];

const namesOf = (pattern: string | readonly string[]): string[] => globSync(pattern, { cwd: root }).map(String);
const pages = namesOf(written).filter((page) => page !== generated);
const read = (page: string): string => readFileSync(path.join(root, page), 'utf8');
const withoutCode = (page: string): string => read(page).replaceAll(/^```[^]*?^```$/gm, '');

const headingsOf = (page: string): string[] =>
  [...withoutCode(page).matchAll(/^#+ (.*)$/gm)].map(([, heading]) => heading!);
/** As GitHub names a heading in links. */
const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');

test('lines of prose have less than 200 characters', (t) => {
  t.true(pages.length > 20);
  for (const page of pages) {
    const prose = withoutCode(page)
      .split('\n')
      .filter((line) => !line.startsWith('|'));
    t.deepEqual(
      prose.filter((line) => line.length >= proseCharactersMax),
      [],
      page,
    );
  }
});

test('links lead to files and headings that exist', (t) => {
  for (const page of pages)
    for (const [link, target] of withoutCode(page).matchAll(/\[[^\]]*\]\((?!https?:)([^)]+)\)/g)) {
      const [file, anchor] = target!.split('#');
      const led = file ? path.join(path.dirname(page), file) : page;
      t.true(existsSync(path.join(root, led)), `${page}: ${link}`);
      if (anchor) t.true(headingsOf(led).map(anchorOf).includes(anchor), `${page}: ${link}`);
    }
});

test('every table begins with its head: none is cut in two by a blank line', (t) => {
  for (const page of pages)
    for (const [table] of withoutCode(page).matchAll(/^\|.*(?:\n\|.*)*/gm))
      t.regex(table, /^\|.*\n\|[-|: ]+\|/, `${page}: ${table.slice(0, 60)}`);
});

test('comments that cite the protocol name one of its headings', (t) => {
  const headings = headingsOf('docs/protocol.md');
  const cites = namesOf(`${rooms}/**/*.ts`).flatMap((file) =>
    [...read(file).matchAll(/\(?docs\/protocol\.md, ([A-Z][^).:]+)/g)].map(([, heading]) => ({ file, heading })),
  );
  t.true(cites.length > 12);
  for (const { file, heading } of cites) t.true(headings.includes(heading!), `${file}: ${heading}`);
});

test('scripts and files that the pages name exist', (t) => {
  const { scripts } = JSON.parse(read('package.json')) as { scripts: Record<string, string> };
  const files = namesOf(`${rooms}/**/*.*`);
  const isThere = (name: string, page: string) =>
    existsSync(path.join(root, name)) ||
    existsSync(path.join(root, path.dirname(page), name)) ||
    files.some((file) => file.endsWith(`/${name}`));
  for (const page of pages) {
    const text = read(page);
    for (const [, script] of text.matchAll(/npm run (?:--silent )?([a-z:-]+)/g))
      t.true(script! in scripts, `${page}: ${script}`);
    for (const [, name] of text.matchAll(/`([\w-]+(?:\/[\w.-]+)*\.ts)`/g))
      t.true(isThere(name!, page), `${page}: ${name}`);
    for (const [, folder] of text.matchAll(/`((?:actors|bus|cli|gateway|node-agent|runtime|schemas|test)\/[\w/-]+)`/g))
      t.true(isThere(folder!, page), `${page}: ${folder}`);
  }
});
