import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { ExecutionContext } from 'ava';
import { onPath } from '../../../server/dependencies/inspect-dependency.js';
import { changedFiles, followTreeState, readTreeState } from '../../checks/runner/working-tree.js';
import { skipIf } from '../../harness/skip-if.js';

const withGit = skipIf(onPath('git') ? undefined : 'needs Git');

interface Repository {
  readonly root: string;
  readonly git: (...args: string[]) => void;
  readonly write: (name: string, text: string) => void;
}

/** Has one commit, with the files `a` and `b`, and ignores `build`. */
function newRepository(t: ExecutionContext): Repository {
  const root = mkdtempSync(path.join(tmpdir(), 'troupe-tree-'));
  t.teardown(() => rmSync(root, { recursive: true }));
  const settings = ['user.name=a', 'user.email=a@localhost', 'commit.gpgSign=false'].flatMap((each) => ['-c', each]);
  const git = (...args: string[]): void =>
    void execFileSync('git', [...settings, ...args], { cwd: root, stdio: 'pipe' });
  const write = (name: string, text: string): void => {
    mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
    writeFileSync(path.join(root, name), text);
  };
  git('init');
  for (const name of ['a', 'b', '.gitignore']) write(name, 'build');
  git('add', '.');
  git('commit', '-m', 'Add');
  return { root, git, write };
}

withGit('deleted files and files with unusual names count as changes', (t) => {
  const { root, git, write } = newRepository(t);
  write('größe "1"', '');
  git('add', '.');
  rmSync(path.join(root, 'a'));
  t.deepEqual(changedFiles(root, 'HEAD'), ['a', 'größe "1"']);
});

withGit('moving text between files, or deleting an empty file, changes the state, and staging does not', (t) => {
  const { root, git, write } = newRepository(t);
  const stateWith = (a: string, b: string): string | undefined => {
    write('a', a);
    write('b', b);
    return readTreeState(root).dirty;
  };
  t.not(stateWith('', 'text'), stateWith('text', ''));
  const emptied = readTreeState(root).dirty;
  rmSync(path.join(root, 'b'));
  t.not(readTreeState(root).dirty, emptied);
  write('0', 'new');
  const unstaged = readTreeState(root);
  git('add', '.');
  t.deepEqual(readTreeState(root), unstaged);
});

withGit('recording results does not change the state', (t) => {
  const { root, write } = newRepository(t);
  const before = readTreeState(root);
  write('test/checks/runner/results.json', '[]');
  write('test/checks/RESULTS.md', '# Results');
  t.deepEqual(readTreeState(root), before);
});

withGit('a build of other source during a run makes the state dirty, and an edit alone does not', (t) => {
  const { root, write } = newRepository(t);
  write('build/.built', 'one');
  const clean = readTreeState(root);
  const readTree = followTreeState(root);
  write('a', 'edited');
  t.deepEqual(readTree(), clean);
  write('build/.built', 'two');
  t.deepEqual(readTree(), { ...clean, dirty: 'rebuilt' });
});

withGit("a copy of the source inside another repository does not take that one's commit", (t) => {
  const { root, write } = newRepository(t);
  write('build/troupe/a', 'text');
  const copy = path.join(root, 'build/troupe');
  t.deepEqual(readTreeState(copy), {});
  t.throws(() => changedFiles(copy, 'HEAD'), { message: /a repository of its own/ });
});

withGit('a shallow clone that lacks the base names the fix', (t) => {
  const { root, git } = newRepository(t);
  git('commit', '--allow-empty', '-m', 'Second');
  git('clone', '--depth=1', `file://${root}`, 'build');
  t.throws(() => changedFiles(path.join(root, 'build'), 'HEAD~'), { message: /git fetch --unshallow/ });
});
