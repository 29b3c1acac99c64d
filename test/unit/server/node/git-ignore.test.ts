import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { takeDown } from '../../../../server/lifecycle/down.js';
import { hideFromGit } from '../../../../server/node/data-directory.js';
import { skipIf } from '../../../harness/skip-if.js';

const hasGit = !spawnSync('git', ['--version']).error;
const DATA = [
  'store.key',
  'pods/uid/volumes/token',
  'store/data.mdb',
  'claimed-volumes/shop_db_pvc-1/rows',
  'claimed-volumes/.deleted-shop_old_pvc-2/rows',
  'unclaimed-volumes/shop_scope_stack_cache-0123456789abcdef_uid/rows',
];

for (const own of [[], ['.next', 'app.js'], ['.gitignore', 'app.js']]) {
  (hasGit ? test : test.skip)(
    `git clean spares a data directory with the user's files [${own.join()}], and a purge spares those${hasGit ? '' : ' (skipped: needs Git)'}`,
    async (t) => {
      const cwd = mkdtempSync(path.join(tmpdir(), 'troupe-git-'));
      t.teardown(() => rmSync(cwd, { recursive: true }));
      const git = (...args: string[]) =>
        execFileSync('git', args, { cwd, env: { PATH: process.env['PATH'] }, encoding: 'utf8' });
      const data = path.join(cwd, 'data');
      for (const file of [...DATA, ...own].map((name) => path.join(data, name))) {
        mkdirSync(path.dirname(file), { recursive: true });
        writeFileSync(file, 'kept');
      }
      hideFromGit(data);
      git('init', '-q');
      git('add', '.');
      t.is(git('ls-files'), own.map((name) => `data/${name}\n`).join(''));
      git('clean', '-fd');
      writeFileSync(path.join(data, 'admin.kubeconfig'), '');
      const lines: string[] = [];
      const progress = { print: (line: string) => lines.push(line) } as never;
      await takeDown({ data, purge: true, yes: true, dryRun: true }, progress);
      t.regex(lines.join(), /PersistentVolumeClaims: shop\/db, shop\/old \(deleted\), shop\/cache \(an image's VOLUME/);
      const read = (name: string) => readFileSync(path.join(data, name), 'utf8');
      for (const name of [...DATA, ...own]) t.is(read(name).split('\n# Troupe keeps')[0], 'kept');
      await takeDown({ data, purge: true, yes: true }, progress);
      t.deepEqual(existsSync(data) ? readdirSync(data) : [], own);
      for (const name of own) t.is(read(name), 'kept');
    },
  );
}

test("an earlier version's list gets the names of today's keys, and a purge still removes it", async (t) => {
  const data = mkdtempSync(path.join(tmpdir(), 'troupe-git-'));
  t.teardown(() => rmSync(data, { recursive: true }));
  const file = path.join(data, '.gitignore');
  writeFileSync(file, '# Created by Troupe, which keeps keys and volumes here.\n/.gitignore\n/store\n');
  for (const name of ['app.js', 'admin.kubeconfig']) writeFileSync(path.join(data, name), '');
  hideFromGit(data);
  t.regex(readFileSync(file, 'utf8'), /^\/store\.key$/m);
  await takeDown({ data, purge: true, yes: true }, { print() {} } as never);
  t.deepEqual(readdirSync(data), ['app.js']);
});

skipIf(hasGit ? undefined : 'needs Git')(
  "in a repository, keys beside the user's .gitignore are ignored without a change to that file",
  async (t) => {
    const cwd = mkdtempSync(path.join(tmpdir(), 'troupe-git-'));
    t.teardown(() => rmSync(cwd, { recursive: true }));
    const git = (...args: string[]) =>
      execFileSync('git', args, { cwd, env: { PATH: process.env['PATH'] }, encoding: 'utf8' });
    git('init', '-q');
    const exclude = path.join(cwd, '.git/info/exclude');
    const before = readFileSync(exclude, 'utf8');
    const data = path.join(cwd, 'data[1]');
    mkdirSync(data);
    for (const name of ['.gitignore', 'admin.kubeconfig', 'store.key', '../store.key'])
      writeFileSync(path.join(data, name), 'kept');
    hideFromGit(data);
    hideFromGit(data);
    git('add', '.');
    t.is(git('ls-files'), 'data[1]/.gitignore\nstore.key\n');
    t.is(readFileSync(path.join(data, '.gitignore'), 'utf8'), 'kept');
    await takeDown({ data, purge: true, yes: true }, { print() {} } as never);
    t.is(readFileSync(exclude, 'utf8'), before);
  },
);
