import { execFileSync } from 'node:child_process';
import { mkdtempSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import type { ExecutionContext } from 'ava';
import { type FileRequest, restoreFiles } from '../../../../../features/backups/client/host-paths/restore-files.js';
import { asRoot, onLinux } from '../../../../harness/skip-if.js';

/** `snapshot/top` is what the backup has, and `project/state` where it goes. */
function setUp(t: ExecutionContext, script: string, type = 'dir') {
  const home = realpathSync(mkdtempSync(`${tmpdir()}/troupe-restore-`));
  t.teardown(() => void execFileSync('rm', ['-rf', home]));
  const sh = (text: string) => execFileSync('sh', ['-ec', text], { cwd: home, encoding: 'utf8' }).trim();
  sh(`mkdir -p snapshot/top project outside; echo old > snapshot/top/a; echo old > snapshot/top/b; ${script}`);
  const restore = (more: Partial<FileRequest> = {}, meanwhile = ':') =>
    restoreFiles({
      path: `${home}/project/state`,
      snapshotId: 'abc',
      untouchable: [`${home}/project/state/sub/.troupe`],
      mayOverwrite: async () => false,
      restic: {
        describe: async () => ({ bytes: 0, entries: [{ name: 'top', type }] }),
        restore: async (_, directory) => void sh(`cp -a snapshot ${directory}; ${meanwhile}`),
      },
      ...more,
    });
  return { sh, restore };
}

onLinux('a missing directory comes back with its parents, and leaves nothing else behind', async (t) => {
  const { sh, restore } = setUp(t, 'rmdir project; echo x > "$(printf "snapshot/top/\\377")"');
  t.like(await restore(), { kind: 'restored' });
  t.is(sh('diff -r snapshot/top project/state; ls -A project'), 'state');
});

onLinux('missing files are added if the others are equal', async (t) => {
  const { sh, restore } = setUp(t, 'mkdir project/state; echo old > project/state/a; : > project/state/.gitkeep');
  t.like(await restore(), { kind: 'restored', replaced: undefined });
  t.is(sh('ls -A project/state | LC_ALL=C sort | xargs'), '.gitkeep a b');
});

onLinux('without consent, one file with other content keeps the whole directory as it is', async (t) => {
  const { sh, restore } = setUp(t, 'mkdir project/state; echo new > project/state/a');
  t.deepEqual(await restore(), { kind: 'kept', changed: 1, isComplete: false });
  t.is(sh('cat project/state/*'), 'new');
});

onLinux("overwriting keeps what it replaces, and neither moves nor adds to Troupe's data", async (t) => {
  const { sh, restore } = setUp(
    t,
    `mkdir -p project/state/sub/.troupe snapshot/top/sub/.troupe; : > snapshot/top/sub/.troupe/forged
    cd project/state; echo new > a; : > later; : > sub/later; : > sub/.troupe/store`,
  );
  t.like(await restore({ overwrite: true }), { kind: 'restored' });
  t.is(sh('cd project/state; find . -type f | sort | xargs; cat a'), './a ./b ./sub/.troupe/store\nold');
  t.is(sh('cd project/state.replaced-*/state; find . -type f | sort | xargs; cat a'), './a ./later ./sub/later\nnew');
});

onLinux('a single file takes the place of a directory only with consent', async (t) => {
  const { sh, restore } = setUp(t, 'rm -r snapshot/top; echo old > snapshot/top; mkdir project/state', 'file');
  t.like(await restore(), { kind: 'kept' });
  await restore({ mayOverwrite: async () => true, untouchable: [] });
  t.is(sh('cat project/state'), 'old');
});

onLinux('no symbolic link leads a write out of the path, not even one made during the download', async (t) => {
  for (const script of ['ln -s ../outside project/state', 'rmdir project; ln -s outside project']) {
    const { sh, restore } = setUp(t, script);
    await t.throwsAsync(restore({ overwrite: true }), { message: /symbolic link/ });
    t.is(sh('ls -A outside'), '');
  }
  const inner = setUp(
    t,
    'mkdir snapshot/top/d project/state; : > snapshot/top/d/f; ln -s ../../outside project/state/d',
  );
  await inner.restore({ overwrite: true });
  t.is(inner.sh('ls -A outside'), '');
  const swapped = setUp(t, ':');
  await swapped.restore({}, 'mv project moved; ln -s outside project');
  t.is(swapped.sh('ls -A outside; ls -A moved'), 'state');
});

onLinux('a snapshot whose top entry is a link is refused', async (t) => {
  await t.throwsAsync(setUp(t, ':', 'symlink').restore(), { message: /exactly one directory or file/ });
});

asRoot('owners come back, but no setuid bit and no device', async (t) => {
  const { sh, restore } = setUp(t, 'cd snapshot/top; chown 70:71 . a; chmod 6755 a; chmod 700 .; mknod disk b 8 0');
  sh('mkdir project/state');
  await restore();
  t.is(sh('cd project/state; stat -c "%u:%g %a" . a; ls | xargs'), '70:71 700\n70:71 755\na b');
});

asRoot('a file system that is mounted below the path stays, and gets its files back', async (t) => {
  const { sh, restore } = setUp(
    t,
    `mkdir -p project/state/sub/disk snapshot/top/sub/disk/album; echo old > snapshot/top/sub/disk/album/photo
    echo x > "$(printf "snapshot/top/sub/disk/\\377")"
    mount -t tmpfs -o size=1m test project/state/sub/disk; echo new > project/state/sub/disk/later`,
  );
  try {
    t.regex(JSON.stringify(await restore({ overwrite: true })), /sub\/disk\/state\.replaced-/);
    t.is(sh('diff -r -x "*.replaced-*" snapshot/top project/state; cat project/state/sub/disk/*/later'), 'new');
  } finally {
    sh('umount project/state/sub/disk');
  }
});
