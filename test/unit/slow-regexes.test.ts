import { globSync, readFileSync } from 'node:fs';
import test from 'ava';
import { scalarChecks } from '../../schemas/openapi/scalars.js';
import { findSlowRegexes } from '../../tools/slow-regexes.js';

const readJson = (file: string) => JSON.parse(readFileSync(file, 'utf8'));

test('no regular expression has super-linear cost, except those whose input is known to be harmless', (t) => {
  const shipped = [...readJson('tsconfig.json').include, 'dashboard'].filter(
    (directory) => !['test', 'tools', 'bench'].includes(directory),
  );
  const found = globSync(shipped.map((directory) => `${directory}/**/*.{ts,tsx}`)).flatMap((file) =>
    findSlowRegexes(file, readFileSync(file, 'utf8')).map((regex) => `${file} ${regex}`),
  );
  const excused = Object.values<string[]>(readJson('test/unit/slow-regexes.json')).flat();
  t.deepEqual(found.sort(), excused.sort());
});

test('exponential, polynomial and constructed expressions are found', (t) => {
  const source = "const PART = '[a-z]*'; [/^(a+)+$/, /-+$/, /^a+b+$/, new RegExp('^' + PART + PART + '$', 'i')];";
  t.deepEqual(findSlowRegexes('sample.ts', source), ['/^(a+)+$/', '/-+$/', '/^[a-z]*[a-z]*$/i']);
});

test('a malformed quantity of a million digits is refused', (t) => {
  t.throws(() => scalarChecks.quantity(`${'1'.repeat(1e6)}x`, ''), { message: /quantities must match/ });
});
