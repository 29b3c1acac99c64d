import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { writeRunFile } from '../../../../server/process/run-file.js';
import { parseDataFlag, runningClusters } from '../../../../server/lifecycle/running-clusters.js';

test('the data directory is parsed from a command line as `troupe up` parses it', (t) => {
  const line = (text: string) => ['/usr/bin/node', '--max-semi-space-size=16', ...text.split(' ')];
  t.is(parseDataFlag(line('/opt/troupe/build/bundle/main.js up')), './.troupe');
  t.is(parseDataFlag(line('/opt/troupe/build/bundle/main.js')), './.troupe');
  t.is(parseDataFlag(line('/opt/troupe/build/bundle/main.js --data /a')), '/a');
  t.is(parseDataFlag(line('build/cli/main.js up --data /a --nodes 3 --data=b')), 'b');
  t.is(parseDataFlag(line('/opt/troupe/build/bundle/main.js host --data /a')), undefined);
  t.is(parseDataFlag(line('/opt/other/main.js up --data /a')), undefined);
  t.is(parseDataFlag(line('build/cli/main.js up --data /a --data-dir /b')), '/b');
  t.is(parseDataFlag(line('build/cli/main.js up --data-dir=/a=b --nodes 3')), '/a=b');
  t.is(parseDataFlag([]), undefined);
});

test('a running cluster is found once by its processes, and unrelated processes are skipped', (t) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-proc-'));
  t.teardown(() => rmSync(folder, { recursive: true }));
  const data = path.join(folder, 'one');
  mkdirSync(data);
  writeRunFile(data, { url: 'https://127.0.0.1:6443', runtime: 'simulated' });
  const aProcess = (pid: string, ...line: string[]) => {
    mkdirSync(path.join(folder, 'proc', pid), { recursive: true });
    writeFileSync(path.join(folder, 'proc', pid, 'cmdline'), `${line.join('\0')}\0`);
    symlinkSync(folder, path.join(folder, 'proc', pid, 'cwd'));
  };
  aProcess('7', 'node', 'bundle/main.js', 'up', '--data', 'one');
  aProcess('8', 'node', 'bundle/main.js', 'up', '--data', 'one');
  aProcess('9', 'node', 'bundle/main.js', 'up', '--data', 'gone');
  aProcess('10', 'bash');
  mkdirSync(path.join(folder, 'proc', '11'));
  const found = runningClusters(path.join(folder, 'proc'));
  t.deepEqual(
    found.map((one) => one.directory),
    [data],
  );
  t.is(found[0]!.run.pid, process.pid);
  t.deepEqual(runningClusters('/nowhere'), []);
});

test('a cluster whose data directory is set in a configuration file is found by its open files', (t) => {
  const data = mkdtempSync(path.join(tmpdir(), 'troupe-proc-'));
  t.teardown(() => rmSync(data, { recursive: true }));
  writeRunFile(data, { url: 'https://127.0.0.1:6443', runtime: 'simulated' });
  const entry = path.join(data, 'proc', String(process.pid));
  mkdirSync(path.join(entry, 'fd'), { recursive: true });
  writeFileSync(path.join(entry, 'cmdline'), 'node\0bundle/main.js\0up\0--config\0removed.yaml\0');
  for (const [descriptor, file] of ['/dev/null', 'socket:[1]', data].entries())
    symlinkSync(file, path.join(entry, 'fd', String(descriptor)));
  t.deepEqual(
    runningClusters(path.join(data, 'proc')).map(({ directory }) => directory),
    [data],
  );
});
