import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { endsInZeros, setDataAside, trimZeros } from '../../../../fleet/repair/server-data.js';

function aDataDirectory(t: ExecutionContext) {
  const data = mkdtempSync(path.join(tmpdir(), 'troupe-repair-'));
  t.teardown(() => rmSync(data, { recursive: true }));
  const logs = path.join(data, 'redis', 'appendonlydir');
  const write = (name: string, text: string) => {
    mkdirSync(logs, { recursive: true });
    writeFileSync(path.join(logs, name), text);
  };
  return { data, write, read: (name: string) => readFileSync(path.join(logs, name), 'utf8') };
}

test("only the zeros at the end of Redis' last log are removed", (t) => {
  const { data, write, read } = aDataDirectory(t);
  t.false(endsInZeros(data));
  write('appendonly.aof.9.incr.aof', 'older\0');
  write('appendonly.aof.10.incr.aof', `a\0b\r\n${'\0'.repeat(200_000)}`);
  t.true(endsInZeros(data));
  t.is(trimZeros(data), 200_000);
  t.deepEqual([read('appendonly.aof.9.incr.aof'), read('appendonly.aof.10.incr.aof')], ['older\0', 'a\0b\r\n']);
  t.false(endsInZeros(data));
});

test('the last three copies that were set aside are kept', (t) => {
  const { data, write } = aDataDirectory(t);
  t.is(setDataAside(data, 'redis', 0), undefined);
  for (const day of [1, 2, 3, 4, 5]) {
    write('log', String(day));
    setDataAside(data, 'redis', day * 86_400_000);
  }
  const kept = readdirSync(path.join(data, 'redis')).map((name) =>
    readFileSync(path.join(data, 'redis', name, 'log'), 'utf8'),
  );
  t.deepEqual(kept, ['3', '4', '5']);
});
