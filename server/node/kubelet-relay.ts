/** The listener of `--kubelet-port`. It relays each connection to a gateway, and closes it if none accepts. */
import { ApiTunnel } from '../../node-agent/network/machines/api-tunnel.js';
import { UpLink } from '../../node-agent/node/up-link.js';
import type { MachineDependencies } from './machine.js';

/** As many as a gateway accepts for one node. One client address gets half. */
const CONNECTIONS_MAX = 256;
/** Unauthenticated clients must not be able to fill the log. */
const WARNING_INTERVAL_MS = 60_000;

/** Logs the reason and resolves with undefined if the port stays closed: pods need their agent in any case. */
export async function openKubeletRelay(
  { node, address, port }: { readonly node: string; readonly address: string; readonly port: number },
  deps: Pick<MachineDependencies, 'bus' | 'clock' | 'random' | 'logger' | 'tunnelsApi'>,
): Promise<{ readonly port: number; readonly tunnel: ApiTunnel } | undefined> {
  const { bus, clock, random, logger } = deps;
  if (deps.tunnelsApi) {
    logger.warn({ node, port }, 'the kubelet port stays closed, because this node only makes outbound connections');
    return undefined;
  }
  const link = new UpLink(bus, node, random);
  let warnedAtMs = Number.NEGATIVE_INFINITY;
  const warnAndRethrow = (error: Error): never => {
    if (Math.abs(clock.now() - warnedAtMs) >= WARNING_INTERVAL_MS) {
      warnedAtMs = clock.now();
      logger.warn(
        { node, error: error.message },
        'closed a connection to the kubelet port, which needs a reachable, upgraded control plane that enforces authorization',
      );
    }
    throw error;
  };
  const request = (id: string): Promise<void> => link.ask('connectKubelet', { id }).catch(warnAndRethrow);
  const tunnel = new ApiTunnel(random, request, CONNECTIONS_MAX);
  try {
    return { tunnel, port: await tunnel.open(address, port) };
  } catch (error) {
    logger.error({ node, address, port, error: (error as Error).message }, 'failed to open the kubelet port');
    return undefined;
  }
}
