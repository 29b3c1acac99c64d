import { readFileSync } from 'node:fs';
import test from 'ava';
import { cliPage, cliPageFile } from './cli-page/cli-page.js';

test('the command reference matches the help of every command', async (t) => {
  t.is(readFileSync(cliPageFile, 'utf8'), await cliPage(), 'the page is stale: run npm run docs:cli');
});

// The test above ensures that the page equals the piped help output of every command.
test('all help fits in 100 columns', (t) => {
  const lines = readFileSync(cliPageFile, 'utf8').split('\n');
  t.deepEqual(
    lines.filter((line) => line.length > 100),
    [],
  );
});

test('every command is listed under a task, and `up` starts with a few flags', (t) => {
  const [, top = '', up = ''] = readFileSync(cliPageFile, 'utf8').split('\n## ');
  t.regex(top, /^Single-node cluster commands:\n {2}up /m);
  t.notRegex(top, /^Commands:/m);
  const flags = up
    .split('\n\n')
    .find((part) => part.startsWith('Options:'))!
    .match(/^ {2}-/gm)!;
  t.true(flags.length <= 12, 'give the new flag a heading in cli/help-layout.ts');
});
