import { Readable } from 'node:stream';
import test from 'ava';
import { resumeSearch } from '../../../../cli/commands/logs/resume-search.js';
import type { Parameters } from '../../../../cli/commands/logs/search-parameters.js';
import { ServerError } from '../../../../client/cluster-client.js';
import { logTimeOf } from '../../../../schemas/logs/log-run.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const summary = { kind: 'Summary' };
const line = (ms: number, text: string, podUid = 'a') => ({ kind: 'Line', time: logTimeOf(ms), text, podUid });

/** Each response is its items or an error code. The request after the last one is forbidden. */
async function follow(...responses: (object[] | number)[]) {
  const [clock, requests, printed] = [new ManualClock(), [] as Parameters[], [] as string[]];
  const open = async (parameters: Parameters) => {
    const response = responses[requests.push(parameters) - 1] ?? 403;
    if (typeof response === 'number') throw new ServerError({ code: response });
    return { openedMs: 9_000, batches: Readable.from([response]) };
  };
  const run = async () => {
    for await (const items of resumeSearch({ clock, open, warn() {} }))
      printed.push(...items.map((item) => (item.kind === 'Line' ? item.text : item.kind)));
  };
  await Promise.allSettled([run(), clock.advance(60_000)]);
  return { requests, printed };
}

test('a resumed search prints each line once, also lines of the same time and of a lagging pod', async (t) => {
  const seen = [line(1_000, 'one'), summary, line(3_000, 'two')];
  const { requests, printed } = await follow(seen, 503, [...seen, line(3_000, 'three'), line(2_000, 'late', 'b')]);
  t.deepEqual(printed, ['one', 'Summary', 'two', 'three', 'late']);
  t.like(requests[2], { sinceTime: logTimeOf(1_000), tail: '-1', resume: 'true' });
  t.is(requests.length, 4);
});

test('a search without lines resumes at its start', async (t) => {
  const { requests } = await follow([summary], [summary]);
  t.like(requests[1], { sinceTime: logTimeOf(9_000), resume: 'true' });
});
