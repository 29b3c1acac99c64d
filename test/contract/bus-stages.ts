/** Bus setups for the contract checks. */
import type { Bus } from '../../bus/bus.js';
import type { BusStage } from './bus.js';

/** Uses one bus for all three roles. */
export const alone = (bus: Bus): BusStage => ({
  caller: bus,
  server: bus,
  other: bus,
  async settled() {
    // Long enough to deliver the messages that are in flight within this process.
    for (let i = 0; i < 5; i++) await new Promise((resolve) => setImmediate(resolve));
  },
});
