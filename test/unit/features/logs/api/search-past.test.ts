import test from 'ava';
import { NoResponderError } from '../../../../../bus/bus.js';
import type { BusStream } from '../../../../../bus/stream.js';
import { LogFollower } from '../../../../../features/logs/api/follow-logs.js';
import { searchPast } from '../../../../../features/logs/api/search-past.js';
import { NodeQuerier } from '../../../../../runtime/services/node-querier.js';
import { MemoryBus } from '../../../../../bus/memory-bus.js';
import { type NodeQueryHandler, serveQuery } from '../../../../../node-agent/node/node-queries.js';
import { logTimeOf } from '../../../../../schemas/logs/log-run.js';
import type { LogQuery, SearchItem } from '../../../../../schemas/logs/log-search.js';
import type { NodeQueryOpen } from '../../../../../schemas/messages/node-queries.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';

const END = { kind: 'End', time: logTimeOf(0), isTruncated: false };
const aLine = (ms: number) => ({ kind: 'Line', node: 'forged', podUid: 'p', time: logTimeOf(ms), text: `at ${ms}` });

/** `handlerOf` returns undefined for a node that is down, and null for an agent without the query. */
function aSearch(handlerOf: (node: string) => NodeQueryHandler | null | undefined, tail: number) {
  const [bus, clock, items] = [new MemoryBus(), new ManualClock(), [] as SearchItem[]];
  bus.serveStreams('node', (message, stream) => {
    const { open, logs } = message as { open: NodeQueryOpen; logs?: NodeQueryHandler };
    void serveQuery({ logs }, open, stream);
  });
  const openStream = async (subject: string, open: unknown): Promise<BusStream> => {
    const logs = handlerOf(subject.split('.')[1]!);
    if (logs === undefined) throw new NoResponderError(subject);
    return bus.openStream('node', { open, logs });
  };
  const query: LogQuery = { source: 'container', scope: {}, tail, timeoutMs: 30_000 };
  const write = async (more: readonly SearchItem[]) => void items.push(...more);
  return { clock, items, search: { querier: new NodeQuerier({ openStream }, clock), query, write } };
}

test('a search of 3,000 nodes keeps few streams open, and later nodes skip lines that are too old', async (t) => {
  let [open, mostOpen, narrowed] = [0, 0, 0];
  const { search, items } = aSearch(
    (node) => async (request, send) => {
      mostOpen = Math.max(mostOpen, ++open);
      if ((request as LogQuery).since) narrowed++;
      await send([aLine(Number(node)), END]);
      open--;
    },
    2,
  );
  await searchPast(
    search,
    Array.from({ length: 3_000 }, (_, i) => `${i}`),
  );
  t.like(items, [
    { text: 'at 2998', node: '2998' },
    { text: 'at 2999', node: '2999' },
    { nodes: 3_000, failedNodes: 0, isTruncated: true },
  ]);
  t.true(mostOpen <= 128 && narrowed > 2_500);
});

test('the answer names each node that is down, silent, too old or broken, beside the lines of the others', async (t) => {
  const handlers: Record<string, NodeQueryHandler | null> = {
    good: (_, send) => send([aLine(1), END]),
    old: null,
    silent: () => new Promise(() => {}),
    broken: (_, send) => send([{ kind: 'Summary' }]),
    cut: async () => {},
  };
  const { search, items, clock } = aSearch((node) => handlers[node], 10);
  const done = searchPast(search, ['down', ...Object.keys(handlers)]);
  await clock.advance(30_000);
  await done;
  t.deepEqual(
    items.map((item) => (item.kind === 'NodeFailure' ? `${item.node} ${item.reason}` : item.kind)),
    ['Line', 'broken Error', 'down Unreachable', 'old Unsupported', 'silent Timeout', 'cut Error', 'Summary'],
  );
});

test('following reports a lost node, and continues without repeating lines when it is back', async (t) => {
  let connections = 0;
  const { search, items, clock } = aSearch(
    () => async (_, send) => {
      await send(++connections === 1 ? [aLine(1), aLine(2)] : [aLine(1), aLine(2), aLine(3)]);
      if (connections === 1) throw new Error('the agent is stopping');
      await new Promise(() => {});
    },
    0,
  );
  const stop = new AbortController();
  const follower = new LogFollower({ ...search, signal: stop.signal }, clock);
  follower.add('a');
  follower.start(() => logTimeOf(0));
  await clock.advance(5_000);
  stop.abort();
  t.deepEqual(
    items.map((item) => (item.kind === 'Line' ? item.text : item.kind)),
    ['at 1', 'at 2', 'NodeFailure', 'at 3'],
  );
});
