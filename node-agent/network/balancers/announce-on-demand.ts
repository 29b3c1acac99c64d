/** Loads the announcer of load balancer addresses once a Service needs it. Most clusters have no such addresses. */
import { serviceFeed } from '../../../schemas/messages/service-feeds.js';
import type { AnnouncerDependencies } from './announced-addresses.js';

export function announceOnDemand(deps: AnnouncerDependencies): void {
  const services = deps.feeds.subscribe(serviceFeed);
  let needsProbing = false;
  const check = () => {
    if (needsProbing || ![...services.items.values()].some(({ announcer }) => announcer !== undefined)) return;
    needsProbing = true;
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
