import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import test from 'ava';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { EventLog, eventLogFile, excessEventLogFile } from '../../../../server/process/event-log.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test("Events beyond a namespace's share go to a file of their own, and none is lost", async (t) => {
  const dataDirectory = await mkdtemp(`${tmpdir()}/event-log-`);
  t.teardown(() => rm(dataDirectory, { recursive: true }));
  const clock = new ManualClock();
  const log = new EventLog({ dataDirectory, clock, logger: silentLogger });
  for (let i = 1; i <= 1_500; i++)
    log.record(
      { metadata: { namespace: i < 1_500 ? 'flood' : 'quiet' }, message: 'x'.repeat(4_000) } as never,
      undefined,
    );
  await clock.advance(200);
  const read = async (name: string) =>
    (await readFile(`${dataDirectory}/${name}`, 'utf8').catch(() => '')).split('\n').slice(0, -1);
  let [shared, excess]: [string[], string[]] = [[], []];
  while (shared.length + excess.length < 1_500)
    [shared, excess] = [await read(eventLogFile), await read(excessEventLogFile)];
  t.regex(shared.at(-1)!, /"quiet"/);
  t.true(excess.length > 400);
});
