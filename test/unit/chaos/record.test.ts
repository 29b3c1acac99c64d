import test from 'ava';
import { buildSchedule, parsePlan } from '../../../chaos/plan.js';
import { ConfigMapRecordStore, type RecordStore } from '../../../chaos/record/record-store.js';
import { RunRecorder } from '../../../chaos/record/run-recorder.js';
import { RunTimeline } from '../../../chaos/record/run-timeline.js';
import type { Probe } from '../../../chaos/steady-state/monitor.js';
import { type Call, ServerError } from '../../../client/cluster-client.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { type ExperimentRecord, experimentStateOf } from '../../../schemas/chaos/experiment-record.js';
import { parseExperimentRecord } from '../../../schemas/chaos/parse-experiment-record.js';
import { formatTime } from '../../../schemas/meta/time.js';
import { SeededRandom } from '../../../server/process/seeded-random.js';
import { ManualClock } from '../../harness/stage/manual-clock.js';

const HELD = { before: 'held', during: 'held', after: 'held' } as const;
const NEVER = new AbortController().signal;

const aProbe = (name: string): Probe => ({
  name,
  tolerateMs: 0,
  timeoutMs: 5_000,
  intervalMs: 500,
  sample: async () => undefined,
});

const aSchedule = (step: string) =>
  buildSchedule(parsePlan(`steadyState: [{ ready: a/b }]\nsteps: [{ do: ${step} }]`), new SeededRandom(1));

function aTimeline(probes = [aProbe('web')]) {
  const clock = new ManualClock();
  const timeline = new RunTimeline({ name: 'shop', seed: 1 }, probes, clock);
  const sample = (failure?: string): void => {
    const beganMs = clock.monotonic();
    clock.jump(500);
    for (const probe of probes) timeline.addSample(probe, beganMs, failure, HELD);
  };
  return { clock, timeline, sample };
}

function aRecorder() {
  const { clock, timeline, sample } = aTimeline();
  const [written, lines] = [[] as ExperimentRecord[], [] as string[]];
  const api: { attempts: number; respond: (signal: AbortSignal) => Promise<void> } = {
    attempts: 0,
    respond: async () => {},
  };
  const store: RecordStore = {
    async write(record, signal) {
      api.attempts++;
      await api.respond(signal);
      written.push(record);
    },
    async prune() {},
  };
  const recorder = new RunRecorder(timeline, store, clock, (line) => lines.push(line));
  const stop = () => Promise.all([recorder.stop(), clock.advance(60_000)]);
  return { clock, timeline, sample, api, written, lines, stop };
}

test('equal samples share a span, and a time without samples belongs to none', (t) => {
  const { clock, timeline, sample } = aTimeline();
  for (const failure of [undefined, undefined, 'down', 'down', 'slow', undefined]) sample(failure);
  clock.jump(60_000);
  sample();
  t.deepEqual(
    timeline.toRecord().checks[0]!.spans.map(({ fromMs, toMs, failure }) => [fromMs, toMs, failure]),
    [
      [0, 1_000, undefined],
      [1_000, 2_000, 'down'],
      [2_000, 2_500, 'slow'],
      [2_500, 3_000, undefined],
      [63_000, 63_500, undefined],
    ],
  );
});

test('the largest record fits into a ConfigMap, and what it cannot hold is not shown as passed', (t) => {
  const text = '\u0001'.repeat(5_000);
  const { timeline, sample } = aTimeline(Array.from({ length: 20 }, () => aProbe(text)));
  const schedule = Array.from({ length: 1_000 }, () => aSchedule('kill pod a')[0]!);
  timeline.beginFaults(
    schedule,
    schedule.map(() => ({ atMs: 3_600_000, action: text, struck: text, recoveryMs: 600_000 })),
  );
  for (let i = 0; i < 100; i++) sample(`${i}${text}`);
  sample();
  timeline.finish({ result: 'failed', reason: text });
  const json = JSON.stringify(timeline.toRecord());
  t.true(Buffer.byteLength(json) < 2 ** 20);
  const record = parseExperimentRecord(json)!;
  t.is(record.steps.length + record.omittedSteps, 1_000);
  t.like(record.checks[0]!.spans.at(-1), { isMixed: true, toMs: record.elapsedMs });
  t.regex(record.checks[0]!.spans.at(-1)!.failure!, /^99/);
});

test('a fault that the run ends early is recorded with the time that it lasted', (t) => {
  const { clock, timeline } = aTimeline();
  timeline.beginFaults(aSchedule('isolate pod a --for 30s'), [{ atMs: 0, action: 'isolate', struck: 'pod shop/a' }]);
  clock.jump(4_000);
  timeline.endFaults();
  t.like(timeline.toRecord().steps, [{ forMs: 4_000, target: 'pod shop/a' }]);
});

test('a record does not name the object of an actor that was picked at random', (t) => {
  const { timeline } = aTimeline();
  timeline.beginFaults(aSchedule('kill actor *'), [{ atMs: 0, action: 'kill', struck: 'actor secrets/bank/key' }]);
  t.false(JSON.stringify(timeline.toRecord()).includes('bank'));
});

test('the recorder catches up silently after the API was unavailable', async (t) => {
  const { clock, timeline, sample, api, written, lines, stop } = aRecorder();
  api.respond = () => Promise.reject(new Error('connection refused'));
  sample('down');
  await clock.advance(10_000);
  api.respond = async () => {};
  await clock.advance(10_000);
  t.like(written[0], { result: undefined, checks: [{ spans: [{ failure: 'down' }] }] });
  timeline.finish({ result: 'passed' });
  await stop();
  t.is(written.at(-1)?.result, 'passed');
  t.deepEqual(lines, []);
});

test('the recorder gives up on an API that never responds, and reports it in one line', async (t) => {
  const { clock, sample, api, lines, stop } = aRecorder();
  api.respond = (signal) => new Promise((_, reject) => signal.addEventListener('abort', reject));
  sample();
  await clock.advance(30_000);
  await stop();
  t.deepEqual(lines, ["failed to record the experiment's result for the dashboard: the API did not respond in time"]);
});

test('the recorder repeats a forbidden write only at the end', async (t) => {
  const { clock, sample, api, lines, stop } = aRecorder();
  api.respond = () => Promise.reject(new ServerError({ code: 403, message: 'exceeded quota' }));
  sample();
  await clock.advance(60_000);
  await stop();
  t.is(api.attempts, 2);
  t.is(lines.length, 1);
  t.regex(lines[0]!, /exceeded quota$/);
});

test('a run that never took a sample leaves no record', async (t) => {
  const { clock, api, stop } = aRecorder();
  await clock.advance(10_000);
  await stop();
  t.is(api.attempts, 0);
});

function aStore(clock: ManualClock, response: object) {
  const requests: { method: string; where: string; body: unknown }[] = [];
  const json = async <T>(method: string, where: string, { body }: Call = {}): Promise<T> => {
    requests.push({ method, where, body });
    return response as T;
  };
  return { store: new ConfigMapRecordStore({ json }, 'shop', clock, new SystemRandom(), 10), requests };
}

test("pruning deletes only the oldest records, and never a user's copy", async (t) => {
  const names = Array.from({ length: 11 }, (_, index) => `troupe-experiment-${String(index).padStart(10, 'b')}`);
  const items = ['my-copy', `${names[0]}-copy`, ...names].map((name, index) => ({
    metadata: { name, creationTimestamp: formatTime(index * 1_000) },
  }));
  const { store, requests } = aStore(new ManualClock(), { items });
  await store.prune(NEVER);
  const deleted = requests.filter(({ method }) => method === 'DELETE').map(({ where }) => where.split('/').at(-1));
  t.deepEqual(deleted, [names[1], names[0]]);
});

test("a record is running while it is written, by the server's clock, and unknown afterwards", async (t) => {
  const { clock, timeline } = aTimeline();
  const serverMs = clock.now() + 3_600_000;
  const managedFields = [{ manager: 'troupe-chaos', time: formatTime(serverMs) }];
  const { store, requests } = aStore(clock, { metadata: { managedFields } });
  await store.write(timeline.toRecord(), NEVER);
  clock.jump(60_000);
  await store.write(timeline.toRecord(), NEVER);
  const record = parseExperimentRecord((requests[1]!.body as { data: Record<string, string> }).data['record.json'])!;
  const stateAfter = (ms: number, changes = {}) =>
    experimentStateOf({ ...record, ...changes }, serverMs, serverMs + ms);
  t.is(stateAfter(61_000), 'running');
  t.is(stateAfter(61_000, { reason: 'down' }), 'failing');
  t.is(stateAfter(80_000), 'unknown');
  t.is(stateAfter(80_000, { writtenAtMs: Number.MAX_SAFE_INTEGER }), 'unknown');
  t.is(stateAfter(80_000, { result: 'passed' }), 'passed');
});

test('a malformed record is not read', (t) => {
  const valid = aTimeline().timeline.toRecord();
  const parseWith = (changes: object) => parseExperimentRecord(JSON.stringify({ ...valid, ...changes }));
  t.truthy(parseWith({ laterField: 1 }));
  const check = { ...valid.checks[0], spans: [{ fromMs: 0, toMs: 1, failure: {} }] };
  for (const changes of [{ result: 'great' }, { name: [] }, { elapsedMs: -1 }, { steps: [null] }, { checks: [check] }])
    t.is(parseWith(changes), undefined, JSON.stringify(changes));
  for (const text of [undefined, '', '{', 'null', '[]']) t.is(parseExperimentRecord(text), undefined);
});
