import {
  chmodSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { InstalledVersions, linkRunningNode } from '../../../../fleet/versions/installed-versions.js';

function aFolder(t: ExecutionContext): string {
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-programs-'));
  t.teardown(() => rmSync(folder, { recursive: true }));
  return folder;
}

test.serial('an installed version is world-readable regardless of the umask, and wrong modes are repaired', (t) => {
  const umask = process.umask(0o077);
  t.teardown(() => void process.umask(umask));
  const [installed, data] = [aFolder(t), aFolder(t)];
  for (const name of [
    'bundle/main.js',
    'bundle/root-worker.js',
    'bundle/lease-worker.js',
    'bundle/log-worker.js',
    'schemas/openapi/generated/types.json',
    'dashboard/index.html',
  ]) {
    const file = path.join(installed, 'build', name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, '');
  }
  const keep = () => new InstalledVersions(data).installRunningVersion(path.join(installed, 'build/bundle/main.js'));
  const names = () => readdirSync(data, { recursive: true, encoding: 'utf8' });
  const closed = () =>
    names().filter((name) => {
      const stats = statSync(path.join(data, name));
      const needed = stats.isDirectory() ? 0o005 : 0o004;
      return path.basename(name) !== 'node' && (stats.mode & needed) !== needed;
    });
  const version = keep();
  t.true(names().includes(`programs/${version}/build/schemas/openapi/generated/types.json`));
  t.true(names().includes(`programs/${version}/build/dashboard/index.html`));
  t.deepEqual(closed(), []);
  chmodSync(path.join(data, 'programs', version, 'build'), 0o700);
  keep();
  t.deepEqual(closed(), []);
});

test.serial('after a version fails to start, the previous rollback target is restored', (t) => {
  const data = aFolder(t);
  mkdirSync(path.join(data, 'programs'));
  const programs = new InstalledVersions(data);
  for (const version of ['old', 'good']) programs.select(version);
  const chosen = programs.selection!;
  programs.select('broken');
  programs.restoreSelection(chosen);
  t.deepEqual(programs.selection, { current: 'good', before: 'old' });
});

test("a version has its own Node.js, unless that needs its installation's libraries", (t) => {
  const [own, linked] = [aFolder(t), aFolder(t)];
  linkRunningNode(own, true);
  t.true(lstatSync(path.join(own, 'node')).isFile());
  linkRunningNode(linked, false);
  t.is(readlinkSync(path.join(linked, 'node')), process.execPath);
});
