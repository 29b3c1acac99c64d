/**
 * Simulated power failures for the embedded store. The writes and syncs of several runs of a store are recorded. Disk
 * images that a power failure could leave are built from that, opened with the real store, and compared with what had
 * been acknowledged. See docs/concepts/reliability.md.
 */
import { existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { deadlineFor } from '../../harness/deadlines.js';
import { type CutOptions, type CutReport, cutPower } from '../../harness/power-cut/cut-power.js';
import { writeImage } from '../../harness/power-cut/image-checker.js';
import { keyLosses } from '../../harness/power-cut/key-losses.js';
import { type ProcessSpec, record, type Recording } from '../../harness/power-cut/recording.js';
import { findStrace } from '../../harness/power-cut/strace.js';
import { sized } from '../../harness/test-size.js';

/** The number of seeds. Each takes about fifteen seconds. */
const seeds = Number(process.env['TROUPE_POWER_CUT_SEEDS'] ?? 1);
const firstSeed = Number(process.env['TROUPE_POWER_CUT_SEED'] ?? 1);
const IMAGES = sized({ short: 40, long: 80 });
const NOW_MS = Date.UTC(2026, 0, 1);

const found = findStrace();
const check: typeof test.serial = found.strace === undefined ? (test.skip as never) : test.serial;
const strace = found.strace ?? found.why;

function newFolder(t: ExecutionContext, below = tmpdir()): string {
  const folder = realpathSync(mkdtempSync(join(below, 'troupe-power-')));
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** The disk images need not be durable. */
const inMemory = (): string => (existsSync('/dev/shm') ? '/dev/shm' : tmpdir());

type Cuts = Pick<CutOptions, 'seed' | 'imagesMax' | 'atBegins'>;

const cut = (t: ExecutionContext, recording: Recording, cuts: Cuts): Promise<CutReport> =>
  cutPower(recording, { ...cuts, folder: newFolder(t, inMemory()) });

async function isWhole(t: ExecutionContext, recording: Recording, cuts: Cuts): Promise<CutReport> {
  const report = await cut(t, recording, cuts);
  t.deepEqual(report.problems, [], `seed ${cuts.seed}`);
  t.true(report.partial > cuts.imagesMax / 4, `${report.partial} images contain writes that were not yet durable`);
  return report;
}

const FIRST_LIVES: readonly ProcessSpec[] = [
  { commits: 400, end: 'close' },
  { commits: 40, end: 'close' },
  { commits: 250, end: 'kill' },
  { commits: 200, end: 'close' },
];
const STARTS: readonly ProcessSpec[] = [
  { commits: 100, end: 'close' },
  { commits: 8, end: 'close' },
  { commits: 8, end: 'kill' },
  { commits: 8, end: 'close' },
  { commits: 8, end: 'close' },
  { commits: 8, end: 'close' },
];
const LATER_LIVES: readonly ProcessSpec[] = [
  { commits: 60, end: 'kill' },
  { commits: 150, end: 'close' },
];

for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
  check(`after any power cut, acknowledged commits exist and the store keeps working (seed ${seed})`, async (t) => {
    t.timeout(deadlineFor(280_000));
    const options = { strace, seed, nowMs: NOW_MS };
    const first = await record({ ...options, root: newFolder(t), lives: FIRST_LIVES });
    const { sample } = await isWhole(t, first, { seed, imagesMax: IMAGES });
    if (!sample) return t.fail('no sound image');
    // The next runs start from what the power cut left, and are cut in turn.
    const root = newFolder(t);
    mkdirSync(join(root, 'data'));
    writeImage(sample, join(root, 'data', 'store'));
    const later = await record({ ...options, root, lives: LATER_LIVES });
    await isWhole(t, later, { seed, imagesMax: IMAGES / 2 });
  });

  // The state found at startup must stay intact until the startup's writes are flushed, even after two more
  // transactions.
  check(`a power cut during startup preserves the existing data (seed ${seed})`, async (t) => {
    const recording = await record({ strace, seed, nowMs: NOW_MS, root: newFolder(t), lives: STARTS });
    await isWhole(t, recording, { seed, imagesMax: 4 * IMAGES, atBegins: 1 });
  });
}

check('the check detects lost commits in a store that does not wait for its flush', async (t) => {
  const lives: readonly ProcessSpec[] = [{ commits: 100, end: 'close' }];
  const recording = await record({ strace, seed: 1, nowMs: NOW_MS, root: newFolder(t), lives, noFlushWait: true });
  const { problems } = await cut(t, recording, { seed: 1, imagesMax: 40 });
  t.true(
    problems.some((problem) => / lost: \S+ ends at revision \d+, and \d+ was acknowledged/.test(problem)),
    problems.join('\n'),
  );
});

check('a power cut leaves every key and state file intact, and never undoes a completed write', async (t) => {
  t.deepEqual(await keyLosses(strace, newFolder(t)), { acknowledged: 6, problems: [] });
});

check('the check detects a key file that is renamed without a flush', async (t) => {
  const { problems } = await keyLosses(strace, newFolder(t), 'unflushed');
  t.deepEqual(problems, ['key can be left empty or torn', 'key can be lost after its write returned']);
});
