import { execFileSync } from 'node:child_process';
import {
  linkSync,
  mkdirSync,
  mkdtempSync,
  renameSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { createTreeMeasurer, type MeasureTree } from '../../../../node-agent/volumes/measure-tree.js';
import { VolumeMeter } from '../../../../node-agent/volumes/volume-meter.js';
import { ManualClock, settle } from '../../../harness/stage/manual-clock.js';

const MIB = 2 ** 20;
const measureTree = (path: string) => createTreeMeasurer()(path, new AbortController().signal);

function createDirectories(t: ExecutionContext, ...names: string[]): string[] {
  const root = mkdtempSync(join(tmpdir(), 'troupe-meter-'));
  t.teardown(() => rmSync(root, { recursive: true }));
  return names.map((name) => mkdirSync(join(root, name), { recursive: true })!);
}

test('a tree is measured as du does, without following links or counting holes', async (t) => {
  const [volume = '', outside = ''] = createDirectories(t, 'volume', 'outside');
  writeFileSync(join(outside, 'large'), Buffer.alloc(8 * MIB, 1));
  symlinkSync(outside, join(volume, 'link'));
  writeFileSync(join(volume, 'data'), Buffer.alloc(MIB, 1));
  linkSync(join(volume, 'data'), join(volume, 'same\n0 d 1 99999'));
  writeFileSync(join(volume, 'sparse'), '');
  truncateSync(join(volume, 'sparse'), 100 * MIB);
  const expected = Number.parseInt(execFileSync('du', ['-sB1', volume], { encoding: 'utf8' }), 10);
  t.deepEqual(await measureTree(volume), { bytes: expected, files: 5 });
  t.true(expected < 2 * MIB);
});

test('a walk that fails or is cancelled has no size', async (t) => {
  const [volume = ''] = createDirectories(t, 'volume');
  await t.throwsAsync(measureTree(join(volume, 'missing')), { message: 'find did not finish' });
  const stop = new AbortController();
  const walk = createTreeMeasurer()(volume, stop.signal);
  stop.abort(new Error('stopped'));
  await t.throwsAsync(walk, { message: 'stopped' });
});

/** Each walk takes `walkMs` of virtual time. */
function startMeter(directories: { path: string; isFinal: boolean }[], walkMs: number) {
  const clock = new ManualClock();
  const walks: string[] = [];
  const measure: MeasureTree = async (path) => {
    walks.push(path);
    await clock.advance(walkMs);
    return { bytes: walks.length, files: 1 };
  };
  return { clock, walks, meter: new VolumeMeter(() => directories, measure, clock) };
}

test('however often sizes are requested, walks take a tenth of the time and reach each volume', async (t) => {
  const paths = createDirectories(t, ...'abcdefgh'.split(''));
  const { clock, walks, meter } = startMeter(
    paths.map((path) => ({ path, isFinal: false })),
    10_000,
  );
  const endMs = clock.monotonic() + 3_600_000;
  while (clock.monotonic() < endMs) {
    await meter.refresh(0);
    await clock.advance(5_000);
  }
  t.true(walks.length <= 37 && walks.length >= 30, `${walks.length} walks`);
  t.is(new Set(walks.slice(-8)).size, 8);
});

test('a size follows its directory into the trash, and a restored directory starts unknown', async (t) => {
  const [path = '', restored = ''] = createDirectories(t, 'volume', 'restored');
  const directories = [{ path, isFinal: false }];
  const { clock, walks, meter } = startMeter(directories, 1);
  await meter.refresh(0);
  renameSync(path, `${path}-deleted`);
  renameSync(restored, path);
  t.deepEqual([meter.sizeOf(`${path}-deleted`).used?.bytes, meter.sizeOf(path).used], [1, undefined]);
  directories[0] = { path: `${path}-deleted`, isFinal: true };
  for (let pass = 0; pass < 3; pass++) {
    await clock.advance(3_600_000);
    await meter.refresh(0);
  }
  t.deepEqual(walks, [path, `${path}-deleted`]);
});

test('a query does not wait for a long walk, and one that hangs is given up', async (t) => {
  const [path = ''] = createDirectories(t, 'volume');
  const clock = new ManualClock();
  const hang: MeasureTree = (_, signal) =>
    new Promise((_resolve, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
  const meter = new VolumeMeter(() => [{ path, isFinal: false }], hang, clock);
  await Promise.all([meter.refreshBriefly(0, 1_000), clock.advance(1_000)]);
  t.deepEqual(meter.sizeOf(path), { message: 'it has not been measured yet' });
  await clock.advance(3_600_000);
  await settle();
  t.deepEqual(meter.sizeOf(path), { message: 'failed to measure it: it took too long' });
});
