/**
 * Keeps the list of control-plane nodes, the CA certificate and the settings current on a worker that is in a site or
 * uses a tunnel. It holds one connection to one control-plane node, where other workers poll all of them.
 */
import { type Clock, sleep } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { Random } from '../../runtime/process/random.js';
import { BackOff, withJitter } from '../../schemas/back-off.js';
import { type FleetSettings, isFleetSettings, SETTINGS_BYTES_MAX } from '../../schemas/fleet/settings.js';
import type { WorkerUpdate } from '../join/join-messages.js';
import { createMachineProof } from '../join/machine-proof.js';
import { openRequest, SLOW_LINK_TIMEOUT_MS } from '../state/open-request.js';
import { KEEP_ALIVE_MS, RARE_KEEP_ALIVE } from '../join/update-feed.js';
import { hashCaKey } from '../../schemas/fleet/join-token.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { joinAddresses } from '../state/join-addresses.js';
import { applyCaCertificate, applyFleetFacts, eraOf, isOutdated } from './peer-reports.js';

const RETRY_FIRST_MS = 1_000;
/** An attempt that fails after the TLS handshake costs about 4 kB. */
const RETRY_MAX_MS = 10 * 60_000;
/** How late a keep-alive may be, which allows for many retransmissions. */
const LATE_MAX_MS = 60_000;
/** The worker then moves to the next node, in case this one has lost contact with the others. */
const STREAM_MAX_MS = 24 * 3_600_000;
const LINE_LENGTH_MAX = 2 * SETTINGS_BYTES_MAX;

export interface UpdateStreamDependencies {
  readonly directory: FleetDirectory;
  /** Called after a change of the fleet file or the CA certificate has been written. */
  readonly onFleetChange: () => void;
  /** Called with each update's settings, which may be unchanged or out of date. */
  readonly onSettings: (settings: FleetSettings) => void;
  /** Called with each update's upgrade offer. */
  readonly onOffer?: (offer: WorkerUpdate['upgrade']) => void;
  /** Called whenever a control-plane node does not accept this machine's key. */
  readonly onRefused?: () => void;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly request?: typeof openRequest;
}

interface Attempt {
  readonly address: string;
  /** Whether to request the long keep-alive interval. */
  readonly isRare: boolean;
  onOpen(): void;
  onKeepAlive(): void;
}

/** Resolves when `signal` aborts. */
export async function followUpdates(deps: UpdateStreamDependencies, signal: AbortSignal): Promise<void> {
  const { directory, clock, random, logger } = deps;
  // Counted apart, so that a past outage does not delay the stream that follows a restart of the control plane.
  const failedOpens = new BackOff(RETRY_FIRST_MS, RETRY_MAX_MS);
  const brokenStreams = new BackOff(RETRY_FIRST_MS, RETRY_MAX_MS);
  const start = random.next();
  // The last stream broke before its first rare keep-alive, perhaps because a proxy or NAT has a shorter idle timeout.
  let hasRareFailed = false;
  for (let attempt = 0; !signal.aborted; attempt++) {
    let address: string | undefined;
    let backOff = failedOpens;
    try {
      const addresses = joinAddresses(directory.read());
      address = addresses[(Math.floor(start * addresses.length) + attempt) % addresses.length]!;
      const isRare: boolean = !hasRareFailed;
      const onOpen = () => {
        hasRareFailed = isRare;
        failedOpens.reset();
        backOff = brokenStreams;
      };
      // Only a keep-alive resets the delay, so that a stream which breaks right after its first line backs off too.
      const onKeepAlive = () => {
        hasRareFailed = false;
        brokenStreams.reset();
      };
      await readStream({ address, isRare, onOpen, onKeepAlive }, deps, signal);
    } catch (error) {
      if (backOff.delayMs === RETRY_FIRST_MS && !signal.aborted)
        logger.warn({ address, error: (error as Error).message }, 'failed to watch a control-plane node');
    }
    await sleep(clock, withJitter(backOff.next(), random), signal).catch(() => {});
  }
}

async function readStream(attempt: Attempt, deps: UpdateStreamDependencies, stop: AbortSignal): Promise<void> {
  const { address, isRare } = attempt;
  const { directory, clock, request = openRequest } = deps;
  const own = new AbortController();
  const abort = () => own.abort();
  stop.addEventListener('abort', abort);
  let silence = clock.after(SLOW_LINK_TIMEOUT_MS, abort);
  const endMs = clock.monotonic() + withJitter(STREAM_MAX_MS, deps.random);
  try {
    const options = { trust: { keyOf: directory.secret('ca') }, proxy: directory.readProxy(), signal: own.signal };
    const response = await request(address, `/updates/${directory.read().machine}`, {
      ...options,
      headers: isRare ? { [RARE_KEEP_ALIVE.header]: '1' } : {},
      authorize: (socket) => createMachineProof(directory, socket),
    });
    if (response.statusCode === 403) deps.onRefused?.();
    if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}`);
    attempt.onOpen();
    let rest = '';
    for await (const chunk of response.setEncoding('utf8')) {
      silence.cancel();
      silence = clock.after((isRare ? RARE_KEEP_ALIVE.ms : KEEP_ALIVE_MS) + LATE_MAX_MS, abort);
      const lines = `${rest}${chunk}`.split('\n');
      rest = lines.pop()!;
      if (rest.length > LINE_LENGTH_MAX) throw new Error('the update is too large');
      for (const line of lines)
        if (line === '') attempt.onKeepAlive();
        else applyUpdate(JSON.parse(line), deps);
      if (clock.monotonic() > endMs) return;
    }
  } finally {
    silence.cancel();
    stop.removeEventListener('abort', abort);
    abort();
  }
}

function applyUpdate({ facts, settings, upgrade }: WorkerUpdate, deps: UpdateStreamDependencies): void {
  const { directory, clock } = deps;
  const own = directory.read();
  if (hashCaKey(facts.authorityPem) !== hashCaKey(directory.secret('ca')) || !isFleetSettings(settings))
    throw new Error('the update is invalid');
  if (eraOf(facts.fleet) < eraOf(own)) throw new Error('the cluster was restored or recovered without this node');
  const apply = isOutdated(facts.fleet, own) ? applyCaCertificate : applyFleetFacts;
  if (apply(directory, facts, clock.now())) deps.onFleetChange();
  deps.onSettings(settings);
  deps.onOffer?.(upgrade);
}
