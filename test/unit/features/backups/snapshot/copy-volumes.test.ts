import { execFileSync } from 'node:child_process';
import { mkdtempSync, statfsSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import type { ExecutionContext } from 'ava';
import { startCopier, withoutSymlinks } from '../../../../../features/backups/snapshot/scripts.js';
import { RootScript, runShell, startDetached } from '../../../../../runtime/programs/root-script.js';
import { MAPPING_FUNCTIONS } from '../../../../harness/fixtures/mapped-writer.js';
import { asRoot, onLinux } from '../../../../harness/skip-if.js';

/** The copy never trusts younger timestamps. */
const SETTLED_MS = 3_100;
const DESCRIBE = `find . -printf '%p %y %m %U:%G %n %T@ %l\\n' | sort; find . -type f -exec cksum {} + | sort`;
const [SET_XATTR, GET_XATTR] = process.arch === 'x64' ? [189, 192] : [6, 9];

async function setUp(t: ExecutionContext, fill: string, parent = '/var/tmp') {
  const directory = mkdtempSync(`${parent}/troupe-copy-`);
  const sh = (script: string, cwd = 'volume') =>
    execFileSync('sh', ['-ec', script], { cwd: `${directory}/${cwd}`, encoding: 'latin1' });
  t.teardown(() => void execFileSync('rm', ['-rf', directory]));
  sh('mkdir volume staging outside; echo private > outside/file', '.');
  sh(fill);
  const volume = `${directory}/volume`;
  const copier = await startCopier(startDetached, `${directory}/staging`, [volume]);
  t.teardown(() => copier.kill());
  const run = async (...requests: string[]) => {
    for (const request of requests) t.not(await copier.request(request), 'changed');
  };
  const finish = async () => {
    await run('capture', 'verify', 'build');
    t.is(sh(DESCRIBE, 'staging/volume'), sh(DESCRIBE));
  };
  return { sh, volume, copier, run, finish };
}

asRoot(
  'a copy keeps owners, modes, times, links, holes, special files, extended attributes and any name',
  async (t) => {
    const { sh, run, finish } = await setUp(
      t,
      `mkdir -p a/b; echo 1 > 0; ln 0 a/b/12; : > empty; ln -s ../outside link; mkfifo pipe; mknod null c 1 3
    echo 2 > "$(printf 'a/\\377\\n-x')"; truncate -s 8M sparse; echo 3 >> sparse; truncate -s 16M sparse
    chown -h 7:8 . 0 link; chmod 4751 0; chmod 2750 .; chmod 0 a/b
    perl -e 'syscall(${SET_XATTR}, $_, $k = "user.k", $v = "42", 2, 0) and die $! for @ARGV' . 0`,
    );
    await run('measure', 'prepare');
    await finish();
    const read = `perl -e 'syscall(${GET_XATTR}, $_, $k = "user.k", $v = "--", 2), print $v for @ARGV' . 0`;
    t.is(sh(`${read}; stat -c ' %t:%T' null`, 'staging/volume'), '4242 1:3\n');
    t.true(Number(sh('stat -c %b sparse', 'staging/volume')) < 1_000);
  },
);

onLinux('promise 1: the second pass finds every kind of change', async (t) => {
  const { sh, run, finish } = await setUp(
    t,
    'mkdir a b c; for f in a/f b/f c/file gone same short hole kind; do seq 9999 > $f; echo $f >> $f; done',
  );
  await pause(SETTLED_MS);
  await run('measure', 'prepare');
  sh(`mv a x; mv b a; mv x b; rm -r gone kind c; mkdir kind; ln -s ../outside c; echo new > new; echo 1 > short
    touch -r same ../time; printf X 1<> same; touch -r ../time same; truncate -s 0 hole; truncate -s 1M hole`);
  await finish();
});

for (const parent of ['/var/tmp', '/dev/shm'])
  onLinux(
    `promise 1: the second pass finds a write to a mapped page that was already dirty, in ${parent}`,
    async (t) => {
      const { volume, run, finish } = await setUp(t, 'seq 2000 > mapped', parent);
      const source = `${MAPPING_FUNCTIONS} $| = 1; $at = map_file(shift, 4096); poke($at, $_), print while <STDIN>`;
      const writer = await RootScript.start(startDetached, source, [`${volume}/mapped`]);
      t.teardown(() => writer.kill());
      await writer.request('first');
      await pause(SETTLED_MS);
      await run('measure', 'prepare');
      await writer.request('second');
      await finish();
    },
  );

onLinux('the copy never follows a symlink that keeps replacing a directory', async (t) => {
  const { sh, volume, run } = await setUp(t, 'mkdir d; echo own > d/file; ln -s ../outside l');
  const source =
    '$| = 1; chdir shift; print "\\n"; rename("d", "x"), rename("l", "d"), rename("x", "l") while -e "../outside"';
  const swapper = await RootScript.start(startDetached, source, [volume]);
  t.teardown(() => swapper.kill());
  await swapper.request('');
  await run(...Array<string>(2_000).fill('prepare'), 'capture', 'build');
  t.is(sh('grep -r private . || true', 'staging'), '');
});

asRoot('a live backup can read a symlink, but neither follow it nor write', async (t) => {
  const { volume } = await setUp(t, 'ln -s ../outside link');
  const run = (script: string) =>
    runShell(startDetached, 'run', '"$@"', [...withoutSymlinks(volume), 'sh', '-c', script, volume]);
  await run('[ "$(readlink "$0/link")" = ../outside ]');
  await t.throwsAsync(run('cat "$0/link/file"'), { message: /Too many levels of symbolic links/ });
  await t.throwsAsync(run('touch "$0/new"'), { message: /Read-only file system/ });
});

onLinux('a volume that disappears is an error, not an empty copy', async (t) => {
  const { sh, copier, run } = await setUp(t, 'echo 1 > file');
  await run('measure', 'prepare');
  sh('mv volume trash', '.');
  await t.throwsAsync(copier.request('capture'), { message: /is missing$/ });
});

/** ext4, XFS, Btrfs and F2FS. */
const hasReliableTimes = [0xef53, 0x58465342, 0x9123683e, 0xf2f52010].includes(statfsSync('/var/tmp').type);

onLinux('where timestamps are reliable, the second pass skips an unchanged file in a renamed directory', async (t) => {
  const { sh, run } = await setUp(t, 'mkdir old; echo data > old/file');
  await pause(SETTLED_MS);
  await run('measure', 'prepare');
  sh('mv old new; echo mark | tee ../staging/.contents/*');
  await run('capture', 'build');
  t.is(sh('cat new/file', 'staging/volume'), hasReliableTimes ? 'mark\n' : 'data\n');
});
