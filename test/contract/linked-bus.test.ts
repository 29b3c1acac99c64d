import assert from 'node:assert/strict';
import { duplexPair } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import test from 'ava';
import { AnswerLostError, NoResponderError } from '../../bus/bus.js';
import { Link } from '../../bus/link/link.js';
import { LinkStreams } from '../../bus/link/link-streams.js';
import { LinkedBus, relayBus } from '../../bus/link/linked-bus.js';
import { MemoryBus } from '../../bus/memory-bus.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { anAsk, busContract } from './bus.js';
import { busStreamContract } from './bus-streams.js';

// The clock's timers do not keep the process alive, and nothing else here does.
const stay = setInterval(() => {}, 60_000);
test.after.always(() => clearInterval(stay));

function aLinkedPair() {
  const [near, far] = duplexPair();
  const [ownLink, agentLink] = [new Link(near), new Link(far)];
  const own = new MemoryBus(new SystemClock());
  relayBus(own, ownLink, new LinkStreams(ownLink));
  const agent = new LinkedBus(agentLink, new LinkStreams(agentLink));
  ownLink.handle('ping', () => {});
  const settled = async (): Promise<void> => {
    await nextTurn();
    await agentLink.call('ping');
  };
  return { own, agent, settled, ownLink, far };
}

for (const [promise, check] of Object.entries(busContract)) {
  // Agents take no part in gathers.
  if (promise.includes('gather')) continue;
  test(`linked bus, served by the agent: ${promise}`, async (t) => {
    const { own, agent, settled } = aLinkedPair();
    await check({ caller: own, server: agent, other: own, settled });
    t.pass();
  });
  // Agents open no streams.
  if (promise in busStreamContract) continue;
  test(`linked bus, called by the agent: ${promise}`, async (t) => {
    const { own, agent, settled } = aLinkedPair();
    await check({ caller: agent, server: own, other: own, settled });
    t.pass();
  });
}

test("when the link closes, the agent's pending asks and streams fail, and its handlers are removed", async (t) => {
  const { own, agent, settled, ownLink } = aLinkedPair();
  agent.serve('down.a.ask', () => new Promise(() => {}));
  agent.serveStreams('down.a.stream', () => {});
  await settled();
  const asked = assert.rejects(own.ask('down.a.ask', anAsk({}, 600_000)), AnswerLostError);
  const stream = await own.openStream('down.a.stream', {});
  await settled();
  ownLink.close();
  await asked;
  t.is((await stream.closed)?.message, 'the connection was closed');
  await t.throwsAsync(own.ask('down.a.ask', anAsk({})), { instanceOf: NoResponderError });
});

test('a link closes on bytes that are not a message', async (t) => {
  const { ownLink, far } = aLinkedPair();
  far.write('OCI runtime exec failed');
  await t.notThrowsAsync(ownLink.closed);
});
