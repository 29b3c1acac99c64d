import { readFileSync } from 'node:fs';
import test from 'ava';
import { cliPage, cliPageFile, readHelps } from '../manual/cli-page/cli-page.js';

const helps = readHelps();

test('the command reference matches the help of every command', async (t) => {
  t.is(readFileSync(cliPageFile, 'utf8'), cliPage(await helps), 'the page is stale: run npm run docs:cli');
});

test('every command that takes --kubeconfig takes --context', async (t) => {
  const taking = async (flag: string) =>
    (await helps).filter(([, text]) => text.includes(`\n  ${flag} <`)).map(([command]) => command);
  t.true((await taking('--kubeconfig')).length > 70);
  t.deepEqual(await taking('--context'), await taking('--kubeconfig'));
});

test('all help fits in 100 columns', async (t) => {
  const lines = (await helps).flatMap(([, text]) => text.split('\n'));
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
