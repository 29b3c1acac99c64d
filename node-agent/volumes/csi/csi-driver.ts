/** The client for one CSI driver on this node. All calls are idempotent, as CSI requires, and throw GrpcError. */
import type { NodeDriver } from '../../../schemas/messages/csi-volumes.js';
import type { Method } from '../../../runtime/grpc/grpc-call.js';
import type { GrpcClient } from '../../../runtime/grpc/grpc-client.js';
import type { Fields, Message } from '../../../runtime/grpc/protobuf.js';
import { getCapabilities, getNode, nodeCapabilities } from './csi-messages.js';

/** The same timeout as the kubelet's. */
const CALL_MS = 120_000;

export class CsiDriver {
  private constructor(
    readonly name: string,
    private readonly client: GrpcClient,
    /** Values of `nodeCapabilities`. */
    readonly can: ReadonlySet<number>,
    readonly node: NodeDriver,
    readonly topology: Readonly<Record<string, string>>,
  ) {}

  /** Queries the driver's capabilities and node information. */
  static async connect(name: string, client: GrpcClient): Promise<CsiDriver> {
    const [{ capabilities = [] }, { id = '', volumesMax = 0, topology }] = await Promise.all([
      client.call(getCapabilities, {}, CALL_MS),
      client.call(getNode, {}, CALL_MS),
    ]);
    const segments = topology?.segments ?? {};
    const node = {
      name,
      nodeID: id,
      topologyKeys: Object.keys(segments).sort(),
      ...(volumesMax > 0 ? { volumesMax } : {}),
    };
    return new CsiDriver(name, client, new Set(capabilities.map(({ rpc }) => rpc?.type ?? 0)), node, segments);
  }

  /** Whether volumes are staged once per node before they are published to pods. */
  get stages(): boolean {
    return this.can.has(nodeCapabilities.stage);
  }

  call<Q extends Fields, A extends Fields>(method: Method<Q, A>, request: Message<Q>): Promise<Message<A>> {
    return this.client.call(method, request, CALL_MS);
  }

  close(): void {
    this.client.close();
  }
}
