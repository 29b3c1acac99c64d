import { execFileSync } from 'node:child_process';
import path from 'node:path';
import test from 'ava';
import { commandLine, commandText, dataFlag, displayPath } from '../../../../server/process/command-line.js';
import { shellWord } from '../../../../schemas/text/shell-word.js';

test('commands are formatted as npm scripts, with -- before their arguments', (t) => {
  t.is(commandLine('up'), 'npm start');
  t.is(commandLine('down', ['--purge']), 'npm run down -- --purge');
  t.is(commandLine('k', ['get', 'pods']), 'npm run k -- get pods');
  t.is(commandLine('actors', ['--shards']), 'npm run troupe -- actors --shards');
});

test('with the installed package, every command is a `troupe` subcommand', (t) => {
  t.is(commandText('up', '', false), 'troupe up');
  t.is(commandText('down', '--purge', false), 'troupe down --purge');
  t.is(commandText('k', 'apply -f - < web.yaml', false), 'troupe k apply -f - < web.yaml');
  t.is(commandText('actors', '', false), 'troupe actors');
});

test('a command includes --data unless the directory is the default', (t) => {
  t.deepEqual(dataFlag(path.resolve('.troupe')), []);
  t.deepEqual(dataFlag('/tmp/hundred'), ['--data', '/tmp/hundred']);
  t.is(
    commandLine('down', [...dataFlag('/tmp/two words'), '--purge']),
    "npm run down -- --data '/tmp/two words' --purge",
  );
});

test('a quoted word survives the shell unchanged, whatever it contains', (t) => {
  const words = ['plain/path-1.yaml', 'two words', "it's", '$HOME `id` "x" \\ !', '*', '~', '', 'a\nb'];
  const read = execFileSync('sh', [
    '-c',
    `for word in ${words.map(shellWord).join(' ')}; do printf '%s|' "$word"; done`,
  ]);
  t.is(read.toString(), words.map((word) => `${word}|`).join(''));
});

test('a path is shown relative if it is below the working directory of the shell, and absolute otherwise', (t) => {
  const before = process.env['INIT_CWD'];
  t.teardown(() => (before === undefined ? delete process.env['INIT_CWD'] : (process.env['INIT_CWD'] = before)));
  process.env['INIT_CWD'] = process.cwd();
  t.is(displayPath(path.resolve('.troupe/admin.kubeconfig')), '.troupe/admin.kubeconfig');
  t.is(displayPath(path.resolve('-odd')), './-odd');
  t.is(displayPath('/tmp/x'), '/tmp/x');
  process.env['INIT_CWD'] = path.join(process.cwd(), 'docs');
  t.is(displayPath(path.resolve('.troupe')), path.resolve('.troupe'));
});
