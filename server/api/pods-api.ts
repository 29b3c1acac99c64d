/**
 * The API's listener for this machine's pods. It is bound to their gateway address, so that an API on the loopback
 * address need not be opened to the network.
 */
import type { ClusterCertificates } from '../../gateway/access/certificates.js';
import type { GatewayServer } from '../../gateway/gateway-server.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { BootstrapConfig } from '../../schemas/kinds/core/bootstrap-objects.js';
import { listen } from '../process/listen.js';
import type { ApiServiceReconciler } from './api-service-reconciler.js';
import { tlsOf } from '../auth/served-certificates.js';

const defaultPort = 6443;

/**
 * Resolves with the port, or with undefined if none could be opened. `relay` is where pods connect, if another process
 * passes their connections on to `address`.
 */
export type OpenPodsApi = (address: string, relay?: Listener) => Promise<number | undefined>;

type Listener = NonNullable<BootstrapConfig['podListener']>;

/** `publish` is called with the listener's address once it is open. */
export const createPodsApiOpener =
  (
    server: Pick<GatewayServer, 'serverForPods'>,
    logger: Logger,
    publish?: (listener: Listener) => Promise<void>,
  ): OpenPodsApi =>
  async (address, relay) => {
    const port = await listen(server.serverForPods(), address, relay ? [0] : [defaultPort, 0]).catch((error: Error) => {
      logger.warn({ address, error: error.message }, 'failed to open the API listener for pods on this node');
      return undefined;
    });
    if (port === undefined) return undefined;
    publish?.(relay ?? { address, port }).catch((error: Error) => {
      logger.warn(
        { address, error: error.message },
        'failed to publish the endpoint of the Service default/kubernetes',
      );
    });
    return port;
  };

/**
 * Makes the listener the endpoint of default/kubernetes. Clients such as Prometheus dial that address and verify it,
 * and the first start issues the server's certificate before the address exists, so the certificate is checked again.
 */
export async function publishPodListener(
  api: { readonly server: Pick<GatewayServer, 'renewCertificates'>; readonly apiService: ApiServiceReconciler },
  listener: Listener,
  ensureCertificates: () => Promise<ClusterCertificates>,
): Promise<void> {
  api.server.renewCertificates(tlsOf(await ensureCertificates()));
  await api.apiService.publishPodListener(listener);
}
