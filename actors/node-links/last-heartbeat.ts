/** Remembers a node's last full heartbeat, so that its agent needs to send only a digest while nothing changes. */
import type { Heartbeat, HeartbeatReply, KeepaliveReply } from '../../schemas/messages/node-link.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';

export class LastHeartbeat {
  #last: { readonly digest: string; readonly positions: Heartbeat; reply: HeartbeatReply } | undefined;

  /** `handle` processes a heartbeat, whether it was sent in full or as a digest. */
  constructor(private readonly handle: (heartbeat: Heartbeat) => Promise<HeartbeatReply>) {}

  /** Undefined until the agent has sent a heartbeat with a digest. */
  get positions(): Heartbeat | undefined {
    return this.#last?.positions;
  }

  async receive(heartbeat: Heartbeat): Promise<HeartbeatReply> {
    const reply = await this.handle(heartbeat);
    const { digest, status: _status, ...positions } = heartbeat;
    this.#last = digest === undefined ? undefined : { digest, positions, reply };
    return digest === undefined ? reply : { ...reply, isRemembered: true };
  }

  async receiveDigest(digest: string): Promise<KeepaliveReply> {
    const last = this.#last;
    if (last?.digest !== digest) return { wantPositions: true };
    const reply = await this.handle(last.positions);
    if (!reply.wantStatus && deepEqual(reply, last.reply)) return {};
    last.reply = reply;
    return { reply };
  }
}
