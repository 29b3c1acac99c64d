/**
 * Connects a process to NATS and Redis. If a server is unavailable, it reports that and retries; invalid settings fail
 * immediately.
 */
import { ReconnectPolicy } from '../../bus/nats/reconnect-policy.js';
import type { BusIdentity } from '../../bus/nats/wire-subjects.js';
import { connectNatsBus, type NatsBus } from '../../bus/nats-bus.js';
import { sleep } from '../../runtime/process/clock.js';
import { RedisHostLeases } from '../../runtime/shards/redis-host-leases.js';
import { RedisStore } from '../../runtime/snapshots/redis-store.js';
import { StoreUnavailableError, UnknownOutcomeError } from '../../runtime/snapshots/snapshot-store.js';
import { loadEncryption } from '../control-plane/encryption.js';
import type { ProcessPorts } from '../process/process-ports.js';
import { createBusErrorReporter } from './bus-error-reporter.js';
import { type ClusterOptions, busSettings, storeSettings } from './settings.js';

const retryEveryMs = 1_000;
const reportEveryMs = 15_000;

/** Throws BusUnusableError or SettingsError. */
export function openBus(options: ClusterOptions, identity: BusIdentity, ports: ProcessPorts): Promise<NatsBus> {
  const settings = busSettings(options);
  if (options.store) storeSettings(options); // Validate now, not after waiting for NATS.
  const { clock, random, turn } = ports;
  const onProblem = createBusErrorReporter(options.cluster, identity, ports);
  const reconnectPolicy = identity.role === 'agent' ? new ReconnectPolicy(clock, random) : undefined;
  return retryUntilAvailable(
    ports,
    () =>
      connectNatsBus({
        ...settings,
        cluster: options.cluster,
        identity,
        clock,
        random,
        turn,
        onProblem,
        reconnectPolicy,
      }),
    reconnectPolicy,
  );
}

/** Throws StoreUnusableError or SettingsError. A read-only store waits until a host has created the cluster. */
export async function openStore(
  options: ClusterOptions,
  context: { readonly incarnation: string; readonly readOnly?: boolean },
  ports: ProcessPorts,
): Promise<RedisStore> {
  const settings = storeSettings(options);
  const { clock, random, logger } = ports;
  const encryption = await loadEncryption(options);
  const { limits } = encryption;
  const opening = { ...settings, ...context, limits, cluster: options.cluster, clock, random, logger };
  const store = await retryUntilAvailable(ports, () => RedisStore.open(opening));
  const { readOnly = false } = context;
  try {
    return await retryUntilAvailable(ports, () => encryption.wrap(store, { clock, random, logger, readOnly }));
  } catch (error) {
    await store.close();
    throw error;
  }
}

export function openLeases(options: ClusterOptions, ports: ProcessPorts): Promise<RedisHostLeases> {
  const { url, username, password, ca } = storeSettings(options);
  const { clock, random, logger } = ports;
  return retryUntilAvailable(ports, () =>
    RedisHostLeases.open({ url, username, password, ca, cluster: options.cluster, clock, random, logger }),
  );
}

/** The store may become unavailable again during startup. Every startup step is safe to repeat. */
const isTransient = (error: unknown): boolean =>
  (error as { isRetryable?: boolean }).isRetryable ??
  (error instanceof StoreUnavailableError || error instanceof UnknownOutcomeError);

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
