import test from 'ava';
import type { LogEntry } from '../../../../runtime/snapshots/snapshot-store.js';
import { encodeResourceVersion } from '../../../../schemas/meta/resource-version.js';
import { fc } from '../../../harness/fast-check.js';
import { settle } from '../../../harness/stage/manual-clock.js';
import { FeedStage, TYPE, receivedEvents } from './feed-stage.js';

type Step =
  | { kind: 'put' | 'remove'; name: string; fate: readonly number[] }
  | { kind: 'wait'; ms: number }
  | { kind: 'watch' }
  | { kind: 'restart'; loses: boolean };

/** A message is lost, delayed, duplicated or delivered on time. */
const fate = fc.oneof(fc.constant([]), fc.constant([0]), fc.array(fc.nat(60), { minLength: 1, maxLength: 3 }));
const write = fc.record({
  kind: fc.constantFrom('put' as const, 'put' as const, 'remove' as const),
  name: fc.constantFrom('a', 'b', 'c'),
  fate,
});
const wait = fc.record({ kind: fc.constant('wait' as const), ms: fc.nat(50) });
const watch = fc.record({ kind: fc.constant('watch' as const) });
const restart = fc.record({ kind: fc.constant('restart' as const), loses: fc.boolean() });

/** The events that a watch from `from` must receive: every put and delete in the surviving history. */
function expected(history: readonly LogEntry[], from: number): string[] {
  const events: string[] = [];
  const present = new Set<string>();
  for (const { kind, key, revision, storeGeneration } of history) {
    if (key === undefined) continue;
    const type = kind === 'delete' ? 'DELETED' : present.has(key) ? 'MODIFIED' : 'ADDED';
    if (kind === 'delete') present.delete(key);
    else present.add(key);
    const name = key.slice('default/'.length);
    if (revision > from) events.push(`${type} ${name}@${encodeResourceVersion({ storeGeneration, revision })}`);
  }
  return events;
}

async function live(steps: readonly Step[]) {
  const stage = new FeedStage();
  // Each name has one owner, as a key has one shard.
  const writers = [await stage.writer(0), await stage.writer(1), await stage.writer(2)];
  const reader = await stage.reader();
  const heads = stage.heads();
  const watches = [{ from: 1, startedAt: reader.position, sink: await reader.watch('resourceVersion=1') }];
  let backup = stage.store.backup();
  let server = 0;
  for (const step of steps) {
    if (step.kind === 'wait') {
      await stage.clock.advance(step.ms);
      backup = stage.store.backup();
    } else if (step.kind === 'watch') {
      const [generation, revision] = reader.position;
      const version = encodeResourceVersion({ storeGeneration: generation, revision });
      watches.push({
        from: revision,
        startedAt: reader.position,
        sink: await reader.watch(`resourceVersion=${version}`),
      });
    } else if (step.kind === 'restart') {
      await stage.restart(`server-${++server}`, step.loses ? backup : undefined);
      for (const writer of writers) await writer.claim();
      backup = stage.store.backup();
    } else {
      const writer = writers[step.name.charCodeAt(0) % 3]!;
      const exists = await stage.store.get(TYPE, `default/${step.name}`);
      stage.bus.fate = () => step.fate;
      if (step.kind === 'put') await writer.put(step.name);
      else if (exists) await writer.remove(step.name);
    }
  }
  stage.loud();
  await stage.clock.advance(4_000);
  await settle();
  heads.stop();
  const log = await stage.store.readLog(TYPE, 0, 100_000);
  if (log.kind === 'behind') throw new Error('the log is too short for this test');
  return { stage, reader, watches, history: log.entries };
}

test('each watch receives exactly the log after its start, despite lost, late or duplicate messages', async (t) => {
  const steps = fc.array(fc.oneof({ weight: 6, arbitrary: write }, { weight: 2, arbitrary: wait }, watch), {
    maxLength: 25,
  });
  await fc.assert(
    fc.asyncProperty(steps, async (taken) => {
      const { reader, watches, history } = await live(taken);
      for (const { from, sink } of watches) t.deepEqual(receivedEvents(sink), expected(history, from));
      t.is(reader.cache.revision, history.at(-1)!.revision);
    }),
    { numRuns: 60, seed: 7 },
  );
});

test('if the store also loses commits, a watch receives exactly the surviving ones or ends with 410', async (t) => {
  let ended = 0;
  const steps = fc.array(
    fc.oneof({ weight: 6, arbitrary: write }, { weight: 2, arbitrary: wait }, watch, { weight: 1, arbitrary: restart }),
    { maxLength: 25 },
  );
  await fc.assert(
    fc.asyncProperty(steps, async (taken) => {
      const { stage, reader, watches, history } = await live(taken);
      for (const { from, sink } of watches) {
        const events = receivedEvents(sink);
        if (events.at(-1) === 'ERROR 410') {
          ended++;
          const versions = sink.events.slice(0, -1).map(({ object }) => Number(object.metadata.resourceVersion));
          t.deepEqual(
            versions,
            [...new Set(versions)].sort((a, b) => a - b),
          );
        } else t.deepEqual(events, expected(history, from));
      }
      const stored = (await stage.store.newest([TYPE])).get(TYPE)!;
      t.deepEqual(reader.position, [stored.storeGeneration, stored.revision]);
      const names = new Map<string, number>();
      for (const { kind, key, revision } of history)
        if (key !== undefined && kind === 'delete') names.delete(key);
        else if (key !== undefined) names.set(key, revision);
      t.deepEqual(
        reader.cache.list().map(({ key, revision }) => [key, revision]),
        [...names].sort(([a], [b]) => (a < b ? -1 : 1)),
      );
    }),
    { numRuns: 80, seed: 11 },
  );
  t.true(ended > 0);
});
