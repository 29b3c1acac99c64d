import test from 'ava';
import { AskTimeoutError } from '../../../../bus/bus.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { startLinkStage } from '../../actors/node-links/link-stage.js';

test('an agent warns once about a long outage, and not about short ones', async (t) => {
  const warnings: unknown[] = [];
  const { bus, clock } = await startLinkStage({
    logger: { ...silentLogger, warn: ({ error }) => warnings.push(error) },
  });
  const ask = bus.ask.bind(bus);
  const outage = async (failures: number) => {
    bus.ask = (subject, request) =>
      request.address === 'node-link/node-a' && failures-- > 0
        ? Promise.reject(new AskTimeoutError('timed out'))
        : ask(subject, request);
    await clock.advance(200_000);
  };
  await outage(4);
  await outage(4);
  t.deepEqual(warnings, []);
  await outage(20);
  t.deepEqual(warnings, ['timed out']);
});
