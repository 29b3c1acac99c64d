/** Loads the announcer of load balancer addresses once a Service needs it. Most clusters have no such addresses. */
import { serviceFeed } from '../../../schemas/messages/service-feeds.js';
import type { AnnouncerDependencies } from './announced-addresses.js';

export function announceOnDemand(deps: AnnouncerDependencies): void {
  const services = deps.feeds.subscribe(serviceFeed);
  let isRequested = false;
  const check = () => {
    if (isRequested || ![...services.items.values()].some(({ announcer }) => announcer !== undefined)) return;
    isRequested = true;
    leave();
    import('./announced-addresses.js')
      .then(({ AnnouncedAddresses }) => new AnnouncedAddresses(deps))
      .catch((error: Error) =>
        deps.logger.warn({ error: error.message }, 'failed to announce load balancer addresses'),
      );
  };
  const leave = services.onChange(check);
  check();
}
