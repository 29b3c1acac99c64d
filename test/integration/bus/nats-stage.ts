/** Clients of a real NATS server, for the fault tests of the bus. */
import type { Ask } from '../../../bus/bus.js';
import { connectNatsBus, type NatsBus, type NatsBusOptions } from '../../../bus/nats-bus.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { SystemTurn } from '../../../runtime/process/turn.js';

export const connectBus = (
  url: string,
  options: Partial<NatsBusOptions> & Pick<NatsBusOptions, 'identity'>,
): Promise<NatsBus> =>
  connectNatsBus({
    cluster: 'test',
    servers: [url],
    clock: new SystemClock(),
    random: new SystemRandom(),
    turn: new SystemTurn(),
    ...options,
  });

export const anAsk = (id: string, message: unknown = {}, budgetMs = 20_000): Ask => ({
  id,
  address: 'pods/default/web',
  method: 'apply',
  message,
  budgetMs,
  from: 'user',
});

/** Waits until all messages sent so far by these buses have been delivered. */
export async function settled(...buses: readonly NatsBus[]): Promise<void> {
  for (let round = 0; round < 2; round++) {
    await new Promise((resolve) => setImmediate(resolve));
    for (const bus of buses) await bus.roundTrip(10_000);
  }
}
