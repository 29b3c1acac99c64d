import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { root } from '../../harness/source-rules.js';
import { EXAMPLES, exampleText, TUTORIAL } from '../../harness/fixtures/sdk-project.js';
import { sdkPage, sdkPageFile } from '../../integration/manual/sdk-page/sdk-page.js';

test('the reference is current; `npm run docs:sdk` regenerates it', (t) => {
  t.is(readFileSync(sdkPageFile, 'utf8'), sdkPage());
});

test('the reference names everything that troupe/sdk exports', (t) => {
  const lists = readFileSync(path.join(root, 'sdk', 'index.ts'), 'utf8').matchAll(/\{([^}]+)\}/g);
  const names = [...lists].flatMap(([, list]) => list!.replaceAll('type ', '').match(/\w+/g)!);
  const page = sdkPage();
  t.true(names.length > 10);
  t.deepEqual(
    names.filter((name) => !new RegExp(`^### ${name}\\b`, 'm').test(page)),
    [],
  );
});

test("the tutorial's code is that of the examples, which tests run", (t) => {
  const [page] = readFileSync(path.join(root, 'docs', TUTORIAL), 'utf8').split('## Test an extension under faults');
  const withoutTests = (name: string) =>
    exampleText(name)
      .replace(/^\/\/.*\n/, '')
      .replace(/^const spec = [^]*?^};\n\n/m, '')
      .replace(/^ {2}test: [^]*(?=^}\);)/m, '');
  t.deepEqual(
    [...page!.matchAll(/^```ts\n([^]*?)^```/gm)].map(([, code]) => code),
    EXAMPLES.map(withoutTests),
  );
});
