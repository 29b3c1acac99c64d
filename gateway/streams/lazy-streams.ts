/** Loads the code for logs, exec, attach and port-forward on first use. It is 5% of the server's code. */
import type { Duplex } from 'node:stream';
import type { ApiResponse } from '../api-request.js';
import type { PodStreamCall, PodStreams, UpgradeSubresource } from '../pod-ports.js';

export class LazyStreams implements PodStreams {
  #streams: Promise<PodStreams> | undefined;

  constructor(private readonly load: () => Promise<PodStreams>) {}

  async log(call: PodStreamCall): Promise<ApiResponse> {
    return (await this.#loaded()).log(call);
  }

  async upgrade(subresource: UpgradeSubresource, call: PodStreamCall, socket: Duplex, head: Uint8Array): Promise<void> {
    return (await this.#loaded()).upgrade(subresource, call, socket, head);
  }

  #loaded(): Promise<PodStreams> {
    return (this.#streams ??= this.load());
  }
}
