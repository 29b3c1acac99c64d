/** The port through which node links announce LogSinks to nodes, and pass their logs on. */
import type { NodeSink, ShipLogs, ShipLogsReply } from '../../schemas/log-sinks/log-batch.js';

export interface NodeLogSinks {
  /** Identifies the result of `forNodes`. Undefined without sinks. */
  digest(): string | undefined;
  forNodes(): Promise<{ digest: string; sinks: NodeSink[]; uids: string[] }>;
  /** `node` is the authenticated sender. Throws BadRequestError. */
  ship(node: string, message: ShipLogs): Promise<ShipLogsReply>;
}
