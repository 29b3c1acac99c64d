/**
 * Keeps every live gateway among the endpoints of default/kubernetes, so that pods still reach the API when one of
 * them is down. Each gateway adds its own address and removes those that no longer accept connections.
 */
import { connect } from 'node:net';
import { sleep, type Timer } from '../../runtime/process/clock.js';
import { apiServiceObjects, readyEndpointsOf } from '../../schemas/kinds/core/api-service-objects.js';
import type { BootstrapConfig } from '../../schemas/kinds/core/bootstrap-objects.js';
import type { ReconcilerDependencies } from '../control-plane/object-reconciler.js';

const CHECK_EVERY_MS = 5_000;
const CONNECT_TIMEOUT_MS = 3_000;
const FAILURES_MAX = 2;
/** The list can be edited through the API, and each address costs a connection. */
const PEERS_MAX = 64;
/** A gateway stops even if the store is unavailable. */
const WITHDRAW_TIMEOUT_MS = 3_000;
/** How long nodes get to apply a change of the endpoints. */
const PROPAGATION_MS = 500;
const SLICES = 'endpointslices.discovery.k8s.io';
const KEY = 'default/kubernetes';

/** Resolves with whether the address accepts a TCP connection. Never rejects. */
type Probe = (host: string, port: number) => Promise<boolean>;

const acceptsConnections: Probe = (host, port) =>
  new Promise((resolve) => {
    const socket = connect({ host, port, timeout: CONNECT_TIMEOUT_MS }).unref();
    const finish = (isOpen: boolean) => () => {
      socket.destroy();
      resolve(isOpen);
    };
    socket.on('connect', finish(true)).on('timeout', finish(false)).on('error', finish(false));
  });

/** Does nothing for a gateway that pods cannot reach. Returns the function that stops it. */
export function reconcileApiEndpoints(
  deps: Omit<ReconcilerDependencies, 'turn'>,
  facts: BootstrapConfig,
  probe = acceptsConnections,
): () => void {
  const { caches, clock, logger, ensure } = deps;
  const own = readyEndpointsOf(apiServiceObjects(facts)[1]);
  const [ownAddress] = own.addresses;
  if (ownAddress === undefined) return () => {};
  let failures = new Map<string, number>();
  let timer: Timer | undefined;
  let isStopped = false;

  const reconcile = async (): Promise<void> => {
    const slices = await caches.of(SLICES);
    const { addresses, port, family } = readyEndpointsOf(slices.get(KEY)?.object);
    const others = addresses.filter((address) => address !== ownAddress || port !== own.port).slice(0, PEERS_MAX);
    const count = async (address: string) => ((await probe(address, port)) ? 0 : (failures.get(address) ?? 0) + 1);
    failures = new Map(await Promise.all(others.map(async (address) => [address, await count(address)] as const)));
    // A gateway may have withdrawn its address while it was being probed.
    const current = readyEndpointsOf((await caches.of(SLICES)).get(KEY)?.object).addresses;
    const peerAddresses = current.filter((address) => failures.has(address) && failures.get(address)! < FAILURES_MAX);
    // A slice has one port and one family. Gateways with others keep it for as long as they are up.
    const canJoin = peerAddresses.length === 0 || (port === own.port && family === own.family);
    if (canJoin && !isStopped) await ensure(apiServiceObjects({ ...facts, peerAddresses }));
  };
  const schedule = (): void => {
    if (isStopped) return;
    timer = clock.after(CHECK_EVERY_MS, () => {
      void reconcile()
        .catch((error: Error) =>
          logger.warn({ error: error.message }, 'failed to update the endpoints of default/kubernetes'),
        )
        .finally(schedule);
    });
  };
  schedule();
  return () => {
    isStopped = true;
    timer?.cancel();
  };
}

/**
 * Removes this gateway from the endpoints before it stops listening, unless it is the only one. Resolves when pods
 * should be connecting to the others. Never rejects.
 */
export async function withdrawApiEndpoint(
  { caches, clock, logger, ensure }: Omit<ReconcilerDependencies, 'turn'>,
  facts: BootstrapConfig,
): Promise<void> {
  const own = readyEndpointsOf(apiServiceObjects(facts)[1]);
  const withdraw = async () => {
    const { addresses, port } = readyEndpointsOf((await caches.of(SLICES)).get(KEY)?.object);
    const peerAddresses = addresses.filter((address) => !own.addresses.includes(address));
    if (port !== own.port || [0, addresses.length].includes(peerAddresses.length)) return;
    await ensure(apiServiceObjects({ ...facts, apiHost: '0.0.0.0', machineAddress: undefined, peerAddresses }));
    await sleep(clock, PROPAGATION_MS);
  };
  await Promise.race([withdraw(), sleep(clock, WITHDRAW_TIMEOUT_MS)]).catch((error: Error) =>
    logger.warn({ error: error.message }, 'failed to remove this gateway from the endpoints of default/kubernetes'),
  );
}
