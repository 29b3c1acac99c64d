import { existsSync, globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { CHECKS } from '../../checks/runner/catalogue.js';
import { root } from '../../harness/source-rules.js';

const proseCharactersMax = 200;
const shipped =
  'actors,admission,bus,chaos,cli,client,compose,features,fleet,gateway,networking,node-agent,runtime,schemas,sdk,server,simulator';
const directories = `${shipped},bench,test,tools`;

const namesOf = (pattern: string | readonly string[]): string[] => globSync(pattern, { cwd: root }).map(String);
const read = (file: string): string => readFileSync(path.join(root, file), 'utf8');
const exists = (file: string): boolean => existsSync(path.join(root, file));
const withoutCode = (page: string): string => read(page).replaceAll(/^ *```[^]*?^ *```$/gm, '');
const pages = namesOf(['*.md', `{${directories},dashboard,deploy,docs}/**/*.md`]);
const packageJson = JSON.parse(read('package.json')) as { scripts: Record<string, string>; files: string[] };

const headingsOf = (page: string): string[] =>
  [...withoutCode(page).matchAll(/^#+ (.*)$/gm)].map(([, heading]) => heading!);

/** Returns the anchor that GitHub generates for a heading. */
const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');

/** Returns `FILE: MATCH` for each match whose first group is not valid. */
const invalidMatches = (files: readonly string[], pattern: RegExp, isValid: (name: string, file: string) => boolean) =>
  files.flatMap((file) =>
    [...read(file).matchAll(pattern)].flatMap(([, name]) => (isValid(name!, file) ? [] : `${file}: ${name}`)),
  );

/** Returns a page's relative links, with paths from the repository's root. */
const linksOf = (page: string) =>
  [...withoutCode(page).matchAll(/\]\((?!https?:)([^)]+)\)/g)].map(([, target]) => {
    const [file, anchor] = target!.split('#');
    return { page, file: file ? path.join(path.dirname(page), file) : page, anchor };
  });

const leadsSomewhere = ({ file, anchor }: { file: string; anchor: string | undefined }): boolean =>
  exists(file) && (!anchor || headingsOf(file).map(anchorOf).includes(anchor));

test('lines of prose have fewer than 200 characters', (t) => {
  t.true(pages.length > 50);
  const lines = pages.flatMap((page) => withoutCode(page).split('\n'));
  t.deepEqual(
    lines.filter((line) => !line.startsWith('|') && line.length >= proseCharactersMax),
    [],
  );
});

test('links point to files and headings that exist', (t) => {
  const broken = pages.flatMap(linksOf).filter((link) => !leadsSomewhere(link));
  t.deepEqual(broken, []);
});

test("the manual's index links to every page", (t) => {
  const linked = new Set(linksOf('docs/README.md').map(({ file }) => file));
  t.deepEqual(
    namesOf('docs/**/*.md').filter((page) => !linked.has(page)),
    ['docs/README.md'],
  );
});

test('every table starts with its header, so no blank line splits one', (t) => {
  for (const page of pages)
    for (const [table] of withoutCode(page).matchAll(/^\|.*(?:\n\|.*)*/gm))
      t.regex(table, /^\|.*\n\|[-|: ]+\|/, `${page}: ${table.slice(0, 60)}`);
});

test('pages that help texts, messages, comments and units cite exist and are in the packages', (t) => {
  const sources = namesOf([`{${directories},dashboard}/**/*.{ts,tsx,cjs,sh}`, 'deploy/**/*.{yaml,service,env,conf}']);
  const isPackaged = (page: string) => packageJson.files.some((entry) => `${page}/`.startsWith(`${entry}/`));
  const isValid = (citation: string) => {
    const [page = '', anchor] = citation.split('#');
    return isPackaged(page) && leadsSomewhere({ file: page, anchor });
  };
  t.deepEqual(invalidMatches(sources, /\b(docs\/[\w/-]+\.md(?:#[\w-]+)?)/g, isValid), []);
});

test('comments that cite the protocol name one of its headings', (t) => {
  const headings = headingsOf('docs/concepts/protocol.md');
  const sources = namesOf(`{${directories}}/**/*.ts`);
  const citation = /docs\/concepts\/protocol\.md, ([A-Z][^).:\n]+)/g;
  t.true(sources.filter((file) => read(file).match(citation)).length > 5);
  t.deepEqual(
    invalidMatches(sources, citation, (heading) => headings.includes(heading)),
    [],
  );
});

test('scripts, files and directories that the pages name exist', (t) => {
  const files = namesOf(`{${directories},dashboard,deploy}/**/*.*`);
  const isThere = (name: string, page: string) =>
    exists(name) || exists(path.join(path.dirname(page), name)) || files.some((file) => file.endsWith(`/${name}`));
  const missing = [
    ...invalidMatches(pages, /npm run (?:--silent )?([a-z:-]+)/g, (script) => script in packageJson.scripts),
    ...invalidMatches(pages, /npm run check -- ([a-z][a-z-]*)/g, (name) => CHECKS.some((check) => check.name === name)),
    ...invalidMatches(pages, /`(check:[a-z-]+)[ `]/g, (script) => script in packageJson.scripts),
    ...invalidMatches(pages, /`([\w-]+(?:\/[\w.-]+)*\.ts)`/g, isThere),
    ...invalidMatches(pages, new RegExp(`\`((?:${directories.replaceAll(',', '|')})/[\\w/-]+)\``, 'g'), isThere),
  ];
  t.deepEqual(missing, []);
});

test('the installation commands name the current version', (t) => {
  const { version } = JSON.parse(read('package.json')) as { version: string };
  t.deepEqual([...new Set(read('docs/install/packages.md').match(/\d+\.\d+\.\d+/g))], [version]);
});

test('the error messages that the troubleshooting page quotes occur in the source', (t) => {
  const source = namesOf(`{${shipped}}/**/*.ts`).map(read).join('\n');
  const [, section] = read('docs/troubleshooting.md').split('## Error messages');
  const messages = [...section!.matchAll(/^\| `([^`]+)`/gm)].map(([, message]) => message!);
  t.true(messages.length > 10);
  t.deepEqual(
    messages.filter((message) => !source.includes(message)),
    [],
  );
});
