/** The kubelet port, which Kubernetes tools expect on every node. A gateway in the node's process serves it. */
import type { GatewayServer } from '../../gateway/gateway-server.js';
import type { Logger } from '../../runtime/process/logger.js';
import { listen } from '../process/listen.js';

const kubeletPort = 10250;

/** Opens a node's kubelet port at an address, or any free port if that is taken. Resolves with undefined on failure. */
export type OpenKubeletPort = (node: string, address: string) => Promise<number | undefined>;

/** For the one real node of a process. Each call closes the port of the previous one. */
export function createKubeletPortOpener(gateway: Pick<GatewayServer, 'serverOfNode'>, logger: Logger): OpenKubeletPort {
  let server: ReturnType<GatewayServer['serverOfNode']> | undefined;
  return async (node, address) => {
    await server?.stop();
    server = gateway.serverOfNode(node);
    return listen(server, address, [kubeletPort, 0]).catch((error: Error) => {
      logger.warn({ node, address, error: error.message }, 'failed to open the kubelet port');
      return undefined;
    });
  };
}
