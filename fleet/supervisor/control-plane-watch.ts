/** Keeps a worker's list of control-plane nodes and its CA certificate current, and on disk for the next start. */
import { type Clock, sleep } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { Random } from '../../runtime/process/random.js';
import { BackOff, withJitter } from '../../schemas/back-off.js';
import { fetchFleetFacts } from '../join/join-client.js';
import { SLOW_LINK_TIMEOUT_MS } from '../state/open-request.js';
import { FACTS_WAIT_MS, tagOf } from '../join/facts-feed.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { isOutdated, applyCaCertificate, applyFleetFacts } from './peer-reports.js';
import { joinAddresses } from '../state/join-addresses.js';

/** The longest delay after a failure, and the delay between requests to a server that does not support long polling. */
const POLL_MS = 10_000;
/** Limits the request rate regardless of how the servers respond. */
const PAUSE_MS = 200;
/** A node that restarts may announce a change, such as its next address, only briefly. */
const RETRY_FIRST_MS = 500;

interface Ports {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly fetchFacts?: typeof fetchFleetFacts;
}

/**
 * Resolves once a change has been written to the directory; rejects when `signal` aborts. All control-plane nodes are
 * watched, because any one of them may be down or out of date.
 */
export async function nextControlPlaneChange(
  directory: FleetDirectory,
  ports: Ports,
  signal: AbortSignal,
): Promise<void> {
  await sleep(ports.clock, PAUSE_MS, signal);
  const done = new AbortController();
  const either = AbortSignal.any([signal, done.signal]);
  const addresses = joinAddresses(directory.read());
  await Promise.race(addresses.map((address) => watch(address, directory, ports, either))).finally(() => done.abort());
}

async function watch(
  place: string,
  directory: FleetDirectory,
  { clock, random, logger, fetchFacts = fetchFleetFacts }: Ports,
  signal: AbortSignal,
): Promise<void> {
  let tag: string | undefined;
  let isFailing = false;
  const backOff = new BackOff(RETRY_FIRST_MS, POLL_MS);
  for (;;) {
    const startMs = clock.monotonic();
    const before = tag;
    try {
      const facts = await fetchFacts(place, directory.secret('ca'), {
        tag,
        timeoutMs: (tag === undefined ? 0 : FACTS_WAIT_MS) + SLOW_LINK_TIMEOUT_MS,
        signal,
      });
      signal.throwIfAborted();
      const take = isOutdated(facts.fleet, directory.read()) ? applyCaCertificate : applyFleetFacts;
      if (take(directory, facts, clock.now())) return;
      [tag, isFailing] = [tagOf(facts), false];
      backOff.reset();
    } catch (error) {
      signal.throwIfAborted();
      if (!isFailing) logger.warn({ place, error: (error as Error).message }, 'failed to watch a control-plane node');
      isFailing = true;
    }
    const idleMs = tag === before ? startMs + POLL_MS - clock.monotonic() : 0;
    await sleep(clock, Math.max(PAUSE_MS, isFailing ? withJitter(backOff.next(), random) : idleMs), signal);
  }
}
