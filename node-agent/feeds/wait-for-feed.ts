/** Waits for a feed's first snapshot, with a timeout for control planes that do not send the feed. */
import type { Clock } from '../../runtime/process/clock.js';
import { INITIAL_POSITION } from '../../schemas/messages/node-link-feeds.js';
import type { SubscribedFeed } from './subscribed-feed.js';

const WAIT_MS = 3_000;

export function waitForFeed(
  subscription: Pick<SubscribedFeed<unknown>, 'position' | 'onChange'>,
  clock: Clock,
): Promise<void> {
  if (subscription.position !== INITIAL_POSITION) return Promise.resolve();
  return new Promise((resolve) => {
    const done = () => {
      timer.cancel();
      end();
      resolve();
    };
    const timer = clock.after(WAIT_MS, done);
    const end = subscription.onChange(done);
  });
}
