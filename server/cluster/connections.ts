/** Connects a process to NATS. If a server is unavailable, it reports that and retries; invalid settings fail at once. */
import { ReconnectPolicy } from '../../bus/nats/reconnect-policy.js';
import type { BusIdentity } from '../../bus/nats/wire-subjects.js';
import { connectNatsBus, type NatsBus } from '../../bus/nats-bus.js';
import { sleep } from '../../runtime/process/clock.js';
import { FollowedFile } from '../../runtime/process/followed-file.js';
import { StoreUnavailableError, UnknownOutcomeError } from '../../runtime/snapshots/snapshot-store.js';
import { ServiceUnavailableError } from '../../schemas/errors.js';
import { BUS_URLS_FILE } from '../process/machine-directories.js';
import type { ProcessPorts } from '../process/process-ports.js';
import { createBusErrorReporter } from './bus-error-reporter.js';
import { type ClusterOptions, busSettings, findFollowedFile, storeSettings } from './settings.js';
import { BusUnusableError, CredentialsRefusedError } from '../../bus/nats/connect.js';

const retryEveryMs = 1_000;
const reportEveryMs = 15_000;
/** The list of NATS servers matters only at the next reconnection. */
const URLS_POLL_MS = 2_000;

/** Refused credentials are retried while `toleratesRefusal` returns true. Throws BusUnusableError or SettingsError. */
export function openBus(
  options: ClusterOptions,
  identity: BusIdentity,
  ports: ProcessPorts,
  toleratesRefusal?: () => boolean,
): Promise<NatsBus> {
  const settings = busSettings(options);
  if (options.store) storeSettings(options); // Validate now, not after waiting for NATS.
  const { clock, random, turn } = ports;
  const onProblem = createBusErrorReporter(options.cluster, identity, ports);
  const reconnectPolicy = identity.role === 'agent' ? new ReconnectPolicy(clock, random) : undefined;
  const file = findFollowedFile(options, BUS_URLS_FILE);
  const followedServers =
    file === undefined ? undefined : new FollowedFile<readonly string[]>(file, clock, URLS_POLL_MS);
  return retryUntilAvailable(
    ports,
    () =>
      connectNatsBus({
        ...settings,
        followedServers,
        cluster: options.cluster,
        identity,
        clock,
        random,
        turn,
        onProblem,
        reconnectPolicy,
      }).catch((error: unknown) => {
        if (error instanceof CredentialsRefusedError && toleratesRefusal?.())
          throw new BusUnusableError(error.message, true, error);
        throw error;
      }),
    reconnectPolicy,
  );
}

/** The store may become unavailable again during startup. Every startup step is safe to repeat. */
const isTransient = (error: unknown): boolean =>
  (error as { isRetryable?: boolean }).isRetryable ??
  [StoreUnavailableError, UnknownOutcomeError, ServiceUnavailableError].some((kind) => error instanceof kind);

/** Retries `open` for as long as it fails with a transient error. */
export async function retryUntilAvailable<T>(
  { clock, progress }: ProcessPorts,
  open: () => Promise<T>,
  backOff?: { readonly intervalMs: number },
): Promise<T> {
  let reportedMs = Number.NEGATIVE_INFINITY;
  for (;;) {
    try {
      return await open();
    } catch (error) {
      if (!isTransient(error)) throw error;
      if (clock.monotonic() - reportedMs >= reportEveryMs) {
        progress.print(`Waiting: ${(error as Error).message}`);
        reportedMs = clock.monotonic();
      }
    }
    await sleep(clock, Math.max(retryEveryMs, backOff?.intervalMs ?? 0));
  }
}
