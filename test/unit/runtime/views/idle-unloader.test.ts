import test from 'ava';
import { IdleUnloader } from '../../../../runtime/views/idle-unloader.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const MiB = 1_048_576;
const SWEEP_MS = 1_000;

class UnloaderStage {
  revision = 0;
  collections = 0;
  idleBytes = 0;
  readonly #clock = new ManualClock();
  readonly unloader = new IdleUnloader(
    { caches: { all: () => [this] }, clock: this.#clock, collectGarbage: async () => void this.collections++ },
    { sweepMs: SWEEP_MS, typeBytesMin: 0 },
  );

  constructor() {
    this.unloader.start();
  }

  unloadIdle(): number {
    const bytes = this.idleBytes;
    this.idleBytes = 0;
    return bytes;
  }

  /** Lets one interval pass, in which `idleBytes` become idle and `commits` are made. */
  async pass(idleBytes: number, commits = 0): Promise<void> {
    this.idleBytes = idleBytes;
    this.revision += commits;
    await this.#clock.advance(SWEEP_MS);
  }
}

test('garbage is collected once, when enough bytes have been unloaded', async (t) => {
  const stage = new UnloaderStage();
  await stage.pass(10 * MiB);
  t.is(stage.collections, 0);
  await stage.pass(10 * MiB);
  t.is(stage.collections, 1);
  await stage.pass(0);
  t.is(stage.collections, 1);
});

test('a busy process unloads objects, but is not paused for a collection until it is quiet', async (t) => {
  const stage = new UnloaderStage();
  await stage.pass(100 * MiB, 5_000);
  t.deepEqual([stage.idleBytes, stage.collections], [0, 0]);
  await stage.pass(0, 10);
  t.is(stage.collections, 1);
});

test('a stopped unloader unloads nothing', async (t) => {
  const stage = new UnloaderStage();
  await stage.pass(0);
  stage.unloader.stop();
  await stage.pass(MiB);
  t.is(stage.idleBytes, MiB);
});
