import {
  appendFileSync,
  closeSync,
  existsSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { fileLogger } from '../../../../server/process/file-logger.js';
import { rotateLog, rotateOutput } from '../../../../server/process/log-rotation.js';
import { until } from '../../../harness/deadlines.js';

const limits = { bytesMax: 4, oldFilesMax: 2 };

function aLog(t: ExecutionContext) {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-rotation-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  const contents = () =>
    Object.fromEntries(readdirSync(directory).map((name) => [name, readFileSync(path.join(directory, name), 'utf8')]));
  return { file: path.join(directory, 'a.log'), contents };
}

test('a full log is renamed, and only the newest old files are kept', (t) => {
  const { file, contents } = aLog(t);
  for (const line of 'abcdefg') {
    rotateLog(file, limits);
    appendFileSync(file, `${line}\n`);
  }
  t.deepEqual(contents(), { 'a.log': 'g\n', 'a.log.1': 'e\nf\n', 'a.log.2': 'c\nd\n' });
});

test('a process with its output open continues at the start of the file, and the copy stays private', (t) => {
  const { file, contents } = aLog(t);
  const output = openSync(file, 'a', 0o600);
  for (const line of 'abc') {
    rotateOutput(file, limits);
    writeSync(output, `${line}\n`);
  }
  closeSync(output);
  t.deepEqual(contents(), { 'a.log': 'c\n', 'a.log.1': 'a\nb\n' });
  t.is(statSync(`${file}.1`).mode & 0o777, 0o600);
});

test('the logger starts a new file when it finds a full one', async (t) => {
  const { file } = aLog(t);
  writeFileSync(file, '');
  truncateSync(file, 10 * 1024 * 1024);
  fileLogger(file).warn({}, 'first line');
  await until(async () => existsSync(`${file}.1`), Boolean);
  t.like(JSON.parse(readFileSync(file, 'utf8')), { msg: 'first line' });
});
