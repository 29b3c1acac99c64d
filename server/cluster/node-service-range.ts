/**
 * Finds the Service CIDR for a standalone node agent. Pods are given addresses from it, so it must be known before the
 * first pod starts.
 */
import { unrecordedServiceRangeOf } from '../../migrations/readers/server/first-release-network.js';
import type { UpLink } from '../../node-agent/node/up-link.js';
import { sleep } from '../../runtime/process/clock.js';
import { BackOff } from '../../schemas/back-off.js';
import { commandLine, dataFlag } from '../process/command-line.js';
import { type MachineDependencies, describeRegistrationError } from '../node/machine.js';
import { persistServiceRange, readServiceRange } from '../node/machine-network.js';

type Link = Pick<UpLink, 'ask'>;
type Dependencies = Pick<MachineDependencies, 'clock' | 'progress' | 'dataDirectory'>;

/** The first request activates the node link, which is then ready within milliseconds. */
const PAUSE_MS = { first: 25, max: 2_000, toSay: 1_000 };

/**
 * An agent that has run here before reads the CIDR from disk. A new agent has no pods yet, and waits for a host.
 * `connected` resolves when the bus is connected.
 */
export async function resolveServiceRange(
  link: Link,
  connected: Promise<unknown>,
  deps: Dependencies,
): Promise<string> {
  const { dataDirectory } = deps;
  const stored = readServiceRange(dataDirectory) ?? unrecordedServiceRangeOf(dataDirectory);
  if (stored !== undefined) return stored;
  await connected;
  const range = await requestUntilAnswered(link, deps);
  persistServiceRange(dataDirectory, range);
  return range;
}

/**
 * Warns if the cluster's Service CIDR differs from `own`, as it may after the cluster was recreated under the same
 * name. Never rejects.
 */
export async function warnIfServiceRangeChanged(
  link: Link,
  own: string,
  { progress, dataDirectory }: Dependencies,
): Promise<void> {
  const range = await link.ask('serviceRange', {}).catch(() => own);
  if (range === own) return;
  const down = commandLine('down', ['--purge', ...dataFlag(dataDirectory)]);
  progress.print(
    `Services are unreachable from this node: it was set up for Service CIDR ${own}, but the cluster now uses ${range}. Reset the node with: ${down}`,
  );
}

async function requestUntilAnswered(link: Link, { clock, progress }: Dependencies): Promise<string> {
  let isReported = false;
  const backoff = new BackOff(PAUSE_MS.first, PAUSE_MS.max);
  for (;;) {
    const pauseMs = backoff.next();
    try {
      return await link.ask('serviceRange', {});
    } catch (error) {
      const isDue = pauseMs >= PAUSE_MS.toSay;
      if (isDue && !isReported && error instanceof Error)
        progress.print(`Waiting: failed to register the node: ${describeRegistrationError(error)}`);
      isReported = isDue;
    }
    await sleep(clock, pauseMs);
  }
}
