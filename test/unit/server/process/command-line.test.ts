import { execFileSync } from 'node:child_process';
import path from 'node:path';
import test from 'ava';
import { commandLine, commandText, dataFlag, shellWord, displayPath } from '../../../../server/process/command-line.js';

test('commands are written as npm takes them, with -- before what is theirs', (t) => {
  t.is(commandLine('up'), 'npm start');
  t.is(commandLine('down', ['--purge']), 'npm run down -- --purge');
  t.is(commandLine('k', ['get', 'pods']), 'npm run k -- get pods');
  t.is(commandLine('actors', ['--shards']), 'npm run troupe -- actors --shards');
});

test('where the package is installed, every command is one of `troupe`', (t) => {
  t.is(commandText('up', '', false), 'troupe up');
  t.is(commandText('down', '--purge', false), 'troupe down --purge');
  t.is(commandText('k', 'apply -f - < web.yaml', false), 'troupe k apply -f - < web.yaml');
  t.is(commandText('actors', '', false), 'troupe actors');
});

test('the folder is named in a command unless it is the one that is taken without a flag', (t) => {
  t.deepEqual(dataFlag(path.resolve('.troupe')), []);
  t.deepEqual(dataFlag('/tmp/hundred'), ['--data', '/tmp/hundred']);
  t.is(
    commandLine('down', [...dataFlag('/tmp/two words'), '--purge']),
    "npm run down -- --data '/tmp/two words' --purge",
  );
});

test('a shell reads a quoted word as it was, whatever is in it', (t) => {
  const words = ['plain/path-1.yaml', 'two words', "it's", '$HOME `id` "x" \\ !', '*', '~', '', 'a\nb'];
  const read = execFileSync('sh', [
    '-c',
    `for word in ${words.map(shellWord).join(' ')}; do printf '%s|' "$word"; done`,
  ]);
  t.is(read.toString(), words.map((word) => `${word}|`).join(''));
});

test('a path is relative below the folder of the shell, and whole elsewhere', (t) => {
  const before = process.env['INIT_CWD'];
  t.teardown(() => (before === undefined ? delete process.env['INIT_CWD'] : (process.env['INIT_CWD'] = before)));
  process.env['INIT_CWD'] = process.cwd();
  t.is(displayPath(path.resolve('.troupe/admin.kubeconfig')), '.troupe/admin.kubeconfig');
  t.is(displayPath(path.resolve('-odd')), './-odd');
  t.is(displayPath('/tmp/x'), '/tmp/x');
  process.env['INIT_CWD'] = path.join(process.cwd(), 'docs');
  t.is(displayPath(path.resolve('.troupe')), path.resolve('.troupe'));
});
