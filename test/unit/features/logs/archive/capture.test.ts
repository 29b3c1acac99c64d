import {
  appendFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import test from 'ava';
import {
  collectorPathsOf,
  isUsedByKubelet,
  removeCollectorFiles,
} from '../../../../../features/logs/archive/store/collector-files.js';
import { fc } from '../../../../harness/fast-check.js';
import { sized } from '../../../../harness/test-size.js';
import { ArchiveStage, aRun, numbered, startArchive } from './archive-stage.js';

const odd = ['', '"', '\\', '\\u0041', '<b>', '\x1b[2J', '\0\0', '\r', '\u2028', 'é😀', '","stream":"stderr', '\t\b\f'];
const line = fc.oneof(
  { weight: 8, arbitrary: fc.array(fc.constantFrom(...odd, 'word '), { maxLength: 6 }).map((parts) => parts.join('')) },
  { weight: 1, arbitrary: fc.constantFrom(16_383, 16_384, 40_000, 300_000).map((length) => 'x'.repeat(length)) },
);
const step = fc.oneof(
  {
    weight: 3,
    arbitrary: fc.record({ lines: fc.array(line, { maxLength: 6 }), stream: fc.constantFrom('stdout', 'stderr') }),
  },
  { weight: 2, arbitrary: fc.constantFrom('read', 'restart') },
);

test('every line is archived once, with the same offset for good, across rotations and restarts', async (t) => {
  await fc.assert(
    fc.asyncProperty(
      fc.array(step, { minLength: 10, maxLength: 40 }),
      fc.constantFrom(200, 500_000),
      async (steps, fileBytes) => {
        const stage = new ArchiveStage();
        try {
          const log = await stage.start(aRun('a'), { fileBytes, rotatedMax: 40 });
          const written: string[] = [];
          let seen: unknown[] = [];
          for (const next of [...steps, 'read']) {
            if (typeof next !== 'string') {
              log.write(next.lines, next.stream);
              written.push(...next.lines.map((text) => `${next.stream} ${text}`));
            } else if (next === 'restart') await stage.restart();
            else {
              const { records, gaps } = await stage.readAll('a', 100_000);
              if (gaps.length > 0 || stage.warnings.length > 0) throw new Error(JSON.stringify([gaps, stage.warnings]));
              const ids = records.map(({ offset, time }) => `${offset} ${time}`);
              if (records.map(({ stream, text }) => `${stream} ${text}`).join('\n') !== written.join('\n'))
                return false;
              if (ids.slice(0, seen.length).join() !== seen.join()) return false;
              seen = ids;
            }
          }
          return true;
        } finally {
          await stage.end();
        }
      },
    ),
    { numRuns: sized({ short: 25, long: 1_000 }) },
  );
  t.pass();
});

test('files that were rotated away during an outage show as one gap between the lines around them', async (t) => {
  const stage = startArchive(t);
  const log = await stage.start(aRun('a'), { fileBytes: 100, rotatedMax: 2 });
  log.write(numbered(0, 10));
  await stage.archive.catchUp();
  await stage.restart(() => {
    for (let i = 1; i <= 6; i++) log.write(numbered(10 * i, 10));
  });
  const { texts, records, gaps } = await stage.readAll('a');
  t.deepEqual(texts, [...numbered(0, 10), ...numbered(40, 30)]);
  t.like(gaps, [{ reason: 'rotated', since: records[9]!.time, until: records[10]!.time }]);
  await stage.restart();
  t.deepEqual(await stage.readAll('a'), { texts, records, gaps });
});

test('a running archive reads files that the writer has deleted, and reports those that it never saw', async (t) => {
  const stage = startArchive(t);
  const log = await stage.start(aRun('a'), { fileBytes: 100, rotatedMax: 1 });
  await stage.archive.catchUp();
  for (let i = 0; i < 5; i++) log.write(numbered(10 * i, 10));
  const { texts, gaps } = await stage.readAll('a');
  t.deepEqual(texts, [...numbered(0, 10), ...numbered(30, 20)]);
  t.like(gaps, [{ reason: 'rotated' }]);
});

test('the last lines of a removed container are archived, and its unfinished line too', async (t) => {
  const stage = startArchive(t);
  const log = await stage.start(aRun('a'));
  await stage.archive.drain('a', false);
  log.write(['goodbye']);
  appendFileSync(log.file.path, '{"log":"no newline","stream":"stderr","time":"2026-01-01T00:00:01Z"}\n');
  rmSync(path.dirname(log.file.path), { recursive: true });
  await stage.archive.release('a');
  await stage.restart();
  const { records, gaps } = await stage.readAll('a');
  t.like(records, [
    { text: 'goodbye' },
    { text: 'no newline', isPartial: true, time: '2026-01-01T00:00:01.000000000Z' },
  ]);
  t.deepEqual(gaps, []);
});

test('a container that was removed while no agent ran ends with a gap', async (t) => {
  const stage = startArchive(t);
  const log = await stage.start(aRun('a'));
  log.write(['first']);
  await stage.archive.catchUp();
  await stage.restart(() => rmSync(path.dirname(log.file.path), { recursive: true }));
  await stage.archive.retain([]);
  t.like(await stage.readAll('a'), { texts: ['first'], gaps: [{ reason: 'rotated' }] });
  t.like(await stage.archive.runs(), [{ isComplete: true }]);
});

test('a line of 10 MB becomes records of 1 MiB, and pieces of 16 KiB for collectors', async (t) => {
  const stage = startArchive(t);
  const long = 'x'.repeat(10_000_000);
  (await stage.start(aRun('a'))).write([long, 'next']);
  const { records } = await stage.readAll('a');
  t.deepEqual(
    records.map(({ isPartial }) => isPartial),
    [...Array<true>(9).fill(true), undefined, undefined],
  );
  t.true(records.map(({ text }) => text).join('') === `${long}next`);
  const lines = readFileSync(path.join(stage.collectorRoot, collectorPathsOf(aRun('a'))[1]), 'utf8').split('\n');
  t.true(lines.every(({ length }) => length <= 40 + 16_384));
  t.is(lines.filter((text) => text.includes(' stdout F ')).length, 2);
});

test('garbage and truncation in the source cost only the lines that they destroyed', async (t) => {
  const stage = startArchive(t);
  const log = await stage.start(aRun('a'));
  log.write(numbered(0, 5));
  appendFileSync(log.file.path, '{"log":"cut\n\0\0\0');
  log.write(['after zeros']);
  await stage.archive.catchUp();
  truncateSync(log.file.path);
  log.write(['after truncation']);
  const { texts, gaps } = await stage.readAll('a');
  t.deepEqual(texts, [...numbered(0, 5), 'after zeros', 'after truncation']);
  t.like(gaps, [{ reason: 'damaged', lines: 1 }, { reason: 'rotated' }]);
});

test('a frame that a crash cut off is read from the source again, and a damaged one is a gap', async (t) => {
  const stage = startArchive(t);
  const log = await stage.start(aRun('a'));
  const lines = numbered(0, 12_000, ' '.repeat(200));
  log.write(lines);
  await stage.archive.catchUp();
  const segment = path.join(stage.directory, 'a.0.zst');
  await stage.restart(() => truncateSync(segment, readFileSync(segment).length - 10));
  t.true((await stage.readAll('a')).texts.join() === lines.join());
  await stage.restart(() => writeFileSync(segment, readFileSync(segment).fill(0, 400, 420)));
  const { texts, gaps } = await stage.readAll('a');
  t.like(gaps, [{ reason: 'damaged', lines: lines.length - texts.length }]);
});

test('while the archive cannot write, nothing is lost that the source still has', async (t) => {
  const stage = startArchive(t);
  const log = await stage.start(aRun('a'));
  mkdirSync(path.join(stage.directory, 'a.0.zst'));
  log.write(numbered(0, 3));
  await stage.archive.catchUp();
  t.regex(stage.warnings[0]!, /failed to archive a log.*EISDIR/);
  rmSync(path.join(stage.directory, 'a.0.zst'), { recursive: true });
  log.write(numbered(3, 3));
  await stage.clock.advance(5_000);
  t.like(await stage.readAll('a'), { texts: numbered(0, 6), gaps: [] });
});

test('pushed lines resume without repeats, and with a gap if the runtime has lost the last one', async (t) => {
  const stage = startArchive(t);
  const push = async (...seconds: number[]) => {
    await stage.archive.resumePush('a');
    await stage.archive.push(
      'a',
      Buffer.from(seconds.map((n) => `2026-01-01T00:00:0${n}.000000000Z stdout F ${n}\n`).join('')),
    );
  };
  await stage.archive.track(aRun('a'), undefined);
  await push(1, 2);
  await stage.restart();
  t.is(await stage.archive.resumePush('a'), '2026-01-01T00:00:02.000000000Z');
  await push(2, 3);
  t.like(await stage.readAll('a'), { texts: ['1', '2', '3'], gaps: [] });
  await push(7);
  t.like(await stage.readAll('a'), { texts: ['1', '2', '3', '7'], gaps: [{ reason: 'rotated' }] });
});

test("other users cannot list collectors' directories, also those of an earlier release", async (t) => {
  const stage = startArchive(t);
  const directories = ['pods', 'containers'].map((name) => path.join(stage.collectorRoot, name));
  for (const directory of directories) mkdirSync(directory, { recursive: true, mode: 0o755 });
  (await stage.start(aRun('a'))).write(['marker']);
  await stage.archive.release('a');
  t.deepEqual(
    directories.map((directory) => statSync(directory).mode & 0o777),
    [0o750, 0o750],
  );
});

test("collectors' files replace the links of earlier releases, and go a while after their container", async (t) => {
  const stage = startArchive(t);
  const [file, link] = collectorPathsOf(aRun('a')).map((name) => path.join(stage.collectorRoot, name)) as [
    string,
    string,
  ];
  const dockers = path.join(stage.root, 'docker-json.log');
  writeFileSync(dockers, "Docker's");
  mkdirSync(path.dirname(file), { recursive: true });
  symlinkSync(dockers, file);
  (await stage.start(aRun('a'))).write(['marker']);
  await stage.archive.release('a');
  t.true(file.endsWith('/pods/shop_a_a-uid/app/0.log') && link.endsWith('/containers/a_shop_app-a.log'));
  t.regex(readFileSync(link, 'utf8'), /^\S+Z stdout F marker\n$/);
  t.is(readFileSync(dockers, 'utf8'), "Docker's");
  t.false(isUsedByKubelet(stage.collectorRoot));
  await stage.clock.advance(45_000);
  t.deepEqual(readdirSync(stage.collectorRoot, { recursive: true, encoding: 'utf8' }).toSorted(), [
    'containers',
    'pods',
  ]);
});

test("removing an agent's files leaves a kubelet's, and removes links to deleted containers", async (t) => {
  const stage = startArchive(t);
  const at = (name: string) => path.join(stage.collectorRoot, name);
  await stage.start(aRun('a'));
  for (const pod of ['kubelets', 'old']) mkdirSync(at(`pods/${pod}/app`), { recursive: true });
  writeFileSync(at('pods/kubelets/app/0.log'), '');
  symlinkSync(path.join(stage.root, 'gone/gone-json.log'), at('pods/old/app/0.log'));
  for (const pod of ['kubelets', 'old']) symlinkSync(at(`pods/${pod}/app/0.log`), at(`containers/${pod}.log`));
  t.true(isUsedByKubelet(stage.collectorRoot));
  removeCollectorFiles(stage.collectorRoot, stage.root);
  t.deepEqual([readdirSync(at('pods')), readdirSync(at('containers'))], [['kubelets'], ['kubelets.log']]);
});
