/** Remembers a node's last full heartbeat, so that its agent needs to send only a digest while nothing changes. */
import type { Heartbeat, HeartbeatReply, KeepaliveReply, TrafficCounts } from '../../schemas/messages/node-link.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import type { NodeTraffic } from '../../schemas/sites/site-report.js';

export class LastHeartbeat {
  #last: { readonly digest: string | undefined; readonly positions: Heartbeat; reply: HeartbeatReply } | undefined;
  #traffic: TrafficCounts | undefined;

  /** `handle` processes a heartbeat, whether it was sent in full or as a digest. */
  constructor(private readonly handle: (heartbeat: Heartbeat) => Promise<HeartbeatReply>) {}

  /** Undefined until the agent has sent a heartbeat. */
  get positions(): Heartbeat | undefined {
    return this.#last?.positions;
  }

  get traffic(): NodeTraffic | undefined {
    if (!this.#traffic) return undefined;
    const [sentBytes, receivedBytes, seconds] = this.#traffic;
    return { sentBytes, receivedBytes, seconds };
  }

  async receive(heartbeat: Heartbeat): Promise<HeartbeatReply> {
    const reply = await this.handle(heartbeat);
    const { digest, status: _status, traffic, ...positions } = heartbeat;
    this.#last = { digest, positions, reply };
    this.#traffic = traffic;
    return digest === undefined ? reply : { ...reply, isRemembered: true };
  }

  async receiveDigest(digest: string, traffic: TrafficCounts | undefined): Promise<KeepaliveReply> {
    const last = this.#last;
    if (last?.digest !== digest) return { wantPositions: true };
    this.#traffic = traffic ?? this.#traffic;
    const reply = await this.handle(last.positions);
    if (!reply.wantStatus && reply.resumeBelow === undefined && deepEqual(reply, last.reply)) return {};
    last.reply = reply;
    return { reply };
  }
}
