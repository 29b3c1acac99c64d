import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { writeRunFile } from '../../../../server/process/run-file.js';
import { parseDataFlag, runningClusters } from '../../../../server/process/running-clusters.js';

const uid = process.getuid!();

/** A directory in place of /proc, and a data directory `one` whose run file names this process. */
function aMachine(t: ExecutionContext) {
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-proc-'));
  t.teardown(() => rmSync(folder, { recursive: true }));
  const data = path.join(folder, 'one');
  mkdirSync(data);
  writeRunFile(data, { url: 'https://127.0.0.1:6443', runtime: 'simulated' });
  const addProcess = (pid: number, line: string, { uids = [uid, uid, uid, uid], pids = [pid] } = {}) => {
    const entry = path.join(folder, 'proc', String(pid));
    mkdirSync(path.join(entry, 'fd'), { recursive: true });
    writeFileSync(path.join(entry, 'cmdline'), `${line.replaceAll(' ', '\0')}\0`);
    writeFileSync(path.join(entry, 'status'), `Name:\tnode\nUid:\t${uids.join('\t')}\nNSpid:\t${pids.join('\t')}\n`);
    symlinkSync(folder, path.join(entry, 'cwd'));
    return entry;
  };
  const found = () => runningClusters(path.join(folder, 'proc')).map(({ directory }) => directory);
  return { folder, data, addProcess, found };
}

test('the data directory is parsed from a command line as `troupe up` parses it', (t) => {
  const parse = (text: string) => parseDataFlag(text.split(' '));
  t.is(parse('up'), './.troupe');
  t.is(parseDataFlag([]), './.troupe');
  t.is(parse('--data /a'), '/a');
  t.is(parse('up --data /a --nodes 3 --data=b'), 'b');
  t.is(parse('host --data /a'), undefined);
  t.is(parse('up --data /a --data-dir /b'), '/b');
  t.is(parse('up --data-dir=/a=b --nodes 3'), '/a=b');
});

test('a running cluster is found once by its processes, and unrelated processes are skipped', (t) => {
  const { folder, data, addProcess, found } = aMachine(t);
  addProcess(process.pid, 'node --max-semi-space-size=16 /opt/troupe/build/bundle/main.js up --data one');
  addProcess(process.pid + 1, 'node bundle/main.js up --data one');
  addProcess(process.pid + 2, 'node bundle/main.js up --data gone');
  addProcess(process.pid + 3, 'bash');
  mkdirSync(path.join(folder, 'proc', String(process.pid + 4)));
  t.deepEqual(found(), [data]);
  t.like(runningClusters(path.join(folder, 'proc')), [{ run: { pid: process.pid }, distrust: undefined }]);
  t.deepEqual(runningClusters('/nowhere'), []);
});

test('a cluster whose data directory is set in a configuration file is found by its open files', (t) => {
  const { data, addProcess, found } = aMachine(t);
  const entry = addProcess(process.pid, 'node build/cli/main.js up --config removed.yaml');
  for (const [descriptor, file] of ['/dev/null', 'socket:[1]', data].entries())
    symlinkSync(file, path.join(entry, 'fd', String(descriptor)));
  t.deepEqual(found(), [data]);
});

const UP = 'node bundle/main.js up --data one';
const imitations: Record<string, (machine: ReturnType<typeof aMachine>) => unknown> = {
  'another program': ({ addProcess }) => addProcess(process.pid, 'node /opt/other/main.js up --data one'),
  'a process that the run file does not name': ({ addProcess }) => addProcess(process.pid + 1, UP),
  "a container's process": ({ addProcess }) => addProcess(process.pid, UP, { pids: [process.pid, 1] }),
  'a setuid program': ({ addProcess }) => addProcess(process.pid, UP, { uids: [uid, uid + 1, uid + 1, uid + 1] }),
  "a process that names another user's directory": ({ addProcess }) =>
    addProcess(process.pid, UP, { uids: Array(4).fill(uid + 1) }),
  'a process that sees other files at that path': ({ addProcess, data }) =>
    mkdirSync(path.join(addProcess(process.pid, UP), 'root', data), { recursive: true }),
  'a run file that is a link': ({ addProcess, data }) => {
    addProcess(process.pid, UP);
    renameSync(`${data}/run.json`, `${data}/other.json`);
    symlinkSync('other.json', `${data}/run.json`);
  },
  'a run file that is a pipe': ({ addProcess, data }) => {
    addProcess(process.pid, UP);
    rmSync(`${data}/run.json`);
    execFileSync('mkfifo', [`${data}/run.json`]);
  },
  'a run file with a field of the wrong type': ({ addProcess, data }) => {
    addProcess(process.pid, UP);
    writeRunFile(data, { url: {} as string, runtime: 'simulated' });
  },
};

for (const [what, imitate] of Object.entries(imitations))
  test(`${what} does not pass for a cluster`, (t) => {
    const machine = aMachine(t);
    imitate(machine);
    t.deepEqual(machine.found(), []);
  });
