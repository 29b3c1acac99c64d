import { readFileSync } from 'node:fs';
import test from 'ava';
import { runTroupe } from '../../harness/cluster/troupe-process.js';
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

test('every command is listed under a task', async (t) => {
  const [, top] = (await helps)[0]!;
  t.regex(top, /^Cluster commands:\n {2}up /m);
  t.notRegex(top, /^Commands:/m);
});

test('--help shows about twenty commands, and a dozen flags of each', async (t) => {
  const short = await readHelps('--help');
  t.true(short[0]![1].match(/^ {2}[a-z]/gm)!.length <= 22);
  const countFlags = (text: string) => text.match(/^ {2}-(?!h,|-help-all)/gm)?.length ?? 0;
  t.deepEqual(
    short.flatMap(([command, text]) => (countFlags(text) > 12 ? command : [])),
    [],
    'name the usual flags in cli/short-help.ts',
  );
});

test('the built command prints both kinds of help', async (t) => {
  const printed = async (line: string) => (await runTroupe(line.split(' '))).stdout;
  const [full, short] = [new Map(await helps), new Map(await readHelps('--help'))];
  t.is(await printed('--help-all'), full.get('troupe')!);
  t.is(await printed('stack deploy --dry-run --help-all'), full.get('troupe stack deploy')!);
  t.is(await printed('help'), short.get('troupe')!);
  t.is(await printed('up --help'), short.get('troupe up')!);
});
