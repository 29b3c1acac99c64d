import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Readable } from 'node:stream';
import test, { type ExecutionContext } from 'ava';
import { extractUntrusted } from '../../../../compose/operate/extract-untrusted.js';
import { readTar } from '../../../../compose/operate/read-tar.js';
import { type TarEntry, tarArchive } from '../../../../node-agent/containers/tar-archive.js';

const file = (name: string): TarEntry => ({ kind: 'file', name, content: Buffer.from('sent'), mode: 0o4755 });
const link = (name: string, target: string): TarEntry => ({ kind: 'symlink', name, target });

function aDestination(t: ExecutionContext) {
  const parent = mkdtempSync(path.join(tmpdir(), 'troupe-cp-'));
  t.teardown(() => rmSync(parent, { recursive: true }));
  const [out, neighbor] = [path.join(parent, 'out'), path.join(parent, 'neighbor')];
  mkdirSync(out);
  writeFileSync(neighbor, 'mine');
  const extract = (archive: Buffer) => extractUntrusted(readTar(Readable.from([archive])), 'data', out, () => {});
  return { out, neighbor, extract };
}

test('no name or link reaches outside the destination', async (t) => {
  const { neighbor, extract } = aDestination(t);
  const hardLink = tarArchive([link('data/hard', 'data/../neighbor')]).fill('1', 156, 157);
  for (const archive of [tarArchive([file('data/../neighbor')]), tarArchive([file('neighbor')]), hardLink])
    await t.throwsAsync(extract(archive), { message: /outside the requested path/ });
  await t.throwsAsync(extract(tarArchive([link('data/up', '..'), file('data/up/neighbor')])), {
    message: /not a directory/,
  });
  await t.throwsAsync(extract(tarArchive([link('data', '.')])), { message: /is a link/ });
  await extract(tarArchive([link('data/file', '../neighbor'), file('data/file')]));
  t.is(readFileSync(neighbor, 'utf8'), 'mine');
});

test('a truncated file is not left behind, and a whole one loses its setuid bit', async (t) => {
  const { out, extract } = aDestination(t);
  const archive = tarArchive([file('data/file')]);
  await t.throwsAsync(extract(archive.subarray(0, 514)), { message: /truncated/ });
  t.deepEqual(readdirSync(out), []);
  await extract(archive);
  t.is(statSync(path.join(out, 'file')).mode & 0o7000, 0);
});
