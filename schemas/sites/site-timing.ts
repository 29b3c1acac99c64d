/** The heartbeat timing that follows from a site's settings. Agents and hosts must agree on it. */
import type { SiteSettings } from './site.js';

/** The interval of nodes without a site, and the shortest one. */
const INTERVAL_MIN_MS = 5_000;
/** Under `Replace` and `Stop`, a few lost heartbeats must not be enough to act on. */
const HEARTBEATS_PER_DELAY = 4;

export function heartbeatIntervalMs(site: SiteSettings | undefined): number {
  if (!site) return INTERVAL_MIN_MS;
  const { heartbeatSeconds, policy, afterSeconds } = site;
  const seconds =
    policy === 'Keep' ? heartbeatSeconds : Math.min(heartbeatSeconds, afterSeconds / HEARTBEATS_PER_DELAY);
  return Math.max(INTERVAL_MIN_MS, seconds * 1_000);
}
