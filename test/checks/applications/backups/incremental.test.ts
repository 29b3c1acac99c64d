/** Backups that skip unchanged files miss no change. With the real restic, and a real writer through `mmap`. */
import { setTimeout as pause } from 'node:timers/promises';
import type { ExecutionContext } from 'ava';
import { RootScript, startDetached } from '../../../../runtime/programs/root-script.js';
import { MAPPING_FUNCTIONS } from '../../../harness/fixtures/mapped-writer.js';
import { skipIf } from '../../../harness/skip-if.js';
import { BareNode, SETTLED_MS } from './methods/bare-node.js';
import { provideRestic, whyNoBackupCheck } from '../../../harness/programs/backup-programs.js';

const check = skipIf(whyNoBackupCheck);
const DESCRIBE = `find . -printf '%p %y %m %U:%G %n %T@ %l\\n' | sort; find . -type f -exec cksum {} + | sort`;
/** Files with the same size and modification time, but different content. */
const FILL = `mkdir a b; : > empty; ln -s a link
  for f in a/f b/f same reused mapped linked "$(printf '\\377 x')"; do printf '%-8192s' "$f" > "$f"; touch -d @1000 "$f"; done
  ln linked a/linked`;
const FILES = 9;

async function setUp(t: ExecutionContext, method: 'Pause' | 'Live', parent?: string) {
  const node = new BareNode(await provideRestic(), parent);
  t.teardown(() => node.remove());
  node.sh(FILL);
  const source = `${MAPPING_FUNCTIONS} $| = 1; $at = map_file(shift, 4096); poke($at, $_), print while <STDIN>`;
  const writer = await RootScript.start(startDetached, source, [`${node.directory}/volume/mapped`]);
  t.teardown(() => writer.kill());
  /** Asserts that the snapshot equals the volume. Returns the number of files that restic skipped. */
  const assertRestores = (id: string): number => {
    const [summary, ...restored] = node
      .sh(`rm -rf ../restored; restic restore ${id} --target ../restored > /dev/null; restic snapshots --json ${id}
        cd ../restored/volume; ${DESCRIBE}`)
      .split('\n');
    t.is(restored.join('\n'), node.sh(DESCRIBE));
    return JSON.parse(summary!)[0].summary.files_unmodified;
  };
  return { node, writer, assertRestores, roundTrip: async () => assertRestores(await node.backUp(method)) };
}

for (const method of ['Pause', 'Live'] as const) {
  check(`${method} skips unchanged files, and finds a write to a mapped page that was dirty`, async (t) => {
    const { node, writer, roundTrip } = await setUp(t, method);
    await writer.request('first');
    await pause(SETTLED_MS);
    await node.backUp(method);
    t.is(await roundTrip(), FILES);
    await writer.request('second');
    node.sh('mv b c; echo new > new; rm same');
    t.is(await roundTrip(), FILES - 3);
    // The page has been dirty since before the last backup, or was written in the same tick.
    await writer.request('third');
    await roundTrip();
  });

  check(`${method} finds changes that keep a file's size and modification time`, async (t) => {
    const { node, roundTrip } = await setUp(t, method);
    const changes = [
      'printf X 1<> same; touch -d @1000 same',
      "rm reused; printf '%-8192s' other > reused; touch -d @1000 reused",
      'mv a x; mv b a; mv x b',
      'cp -a . ../copy; cd ..; printf Y 1<> copy/same; touch -d @1000 copy/same; rm -r volume; mv copy volume',
    ];
    await pause(SETTLED_MS);
    await node.backUp(method);
    for (const change of changes) {
      node.sh(change);
      await pause(SETTLED_MS);
      await roundTrip();
    }
  });

  check(`${method} reads everything on a file system whose timestamps prove nothing`, async (t) => {
    const { node, writer, roundTrip } = await setUp(t, method, '/dev/shm');
    await writer.request('first');
    await pause(SETTLED_MS);
    await node.backUp(method);
    await writer.request('second');
    t.is(await roundTrip(), 0);
  });

  check(`${method} reads everything if the last snapshot is forgotten, or has lost its data`, async (t) => {
    const { node, roundTrip } = await setUp(t, method);
    await pause(SETTLED_MS);
    node.sh(`restic forget -q ${await node.backUp(method)}`);
    t.is(await roundTrip(), 0);
    // Only packs of directories are cached.
    node.sh(`for pack in $(find "$RESTIC_REPOSITORY/data" -type f); do
      [ -n "$(find ../cache -name "\${pack##*/}")" ] || rm "$pack"; done; restic repair index -q`);
    t.is(await roundTrip(), 0);
    t.is(JSON.parse(node.sh('restic snapshots --json')).length, 2);
  });
}

check('a snapshot that another program has added is not the base of the next backup', async (t) => {
  const { node, roundTrip } = await setUp(t, 'Pause');
  await pause(SETTLED_MS);
  await node.backUp('Pause');
  node.sh(`mkdir ../other; cp -a . ../other/volume; cd ../other; printf X 1<> volume/same; touch -d @1000 volume/same
    restic backup -q --host troupe --force volume`);
  t.is(await roundTrip(), FILES);
});
