/** A device plugin like a vendor's: it serves a socket next to the kubelet's and registers there. */
import { join } from 'node:path';
import {
  allocate,
  DEVICE_API,
  getOptions,
  listAndWatch,
  preferredAllocation,
  preStartContainer,
  register,
} from '../../../node-agent/devices/device-messages.js';
import { GrpcClient } from '../../../runtime/grpc/grpc-client.js';
import { GrpcServer } from '../../../runtime/grpc/grpc-server.js';
import type { Clock } from '../../../runtime/process/clock.js';

const OPTIONS = { preStart: true, preference: true } as const;

export class TestDevicePlugin {
  readonly calls: string[] = [];
  readonly #server = new GrpcServer();
  #tell: (healthy: readonly string[]) => void = () => {};

  /** `device` is the host file that containers get for each ID. */
  constructor(
    private readonly folder: string,
    private readonly resource: string,
    private readonly ids: readonly string[],
    device = '/dev/null',
  ) {
    const name = (containers: readonly { readonly ids?: readonly string[] | undefined }[] | undefined) =>
      containers?.[0]?.ids?.join() ?? '';
    this.#server
      .stream(listAndWatch, (_, send) => {
        this.#tell = (healthy) =>
          send({ devices: this.ids.map((id) => ({ id, health: healthy.includes(id) ? 'Healthy' : 'Unhealthy' })) });
        this.#tell(this.ids);
        return new Promise(() => {});
      })
      .answer(getOptions, () => OPTIONS)
      .answer(preferredAllocation, ({ containers }) => {
        const { available = [], size = 0 } = containers?.[0] ?? {};
        return { containers: [{ ids: available.slice(-size) }] };
      })
      .answer(allocate, ({ containers }) => {
        this.calls.push(`allocate ${name(containers)}`);
        const devices = [{ hostPath: device, containerPath: '/dev/toy', permissions: 'rw' }];
        return { containers: [{ env: { TOYS: name(containers) }, devices }] };
      })
      .answer(preStartContainer, ({ ids }) => {
        this.calls.push(`start ${ids?.join()}`);
        return {};
      });
  }

  async start(clock: Clock): Promise<void> {
    const endpoint = 'toys.sock';
    await this.#server.listen(join(this.folder, endpoint));
    const kubelet = new GrpcClient(join(this.folder, 'kubelet.sock'), clock);
    await kubelet.call(register, { version: DEVICE_API, endpoint, resource: this.resource, options: OPTIONS }, 5_000);
    kubelet.close();
  }

  setHealthy(ids: readonly string[]): void {
    this.#tell(ids);
  }

  stop(): void {
    this.#server.close();
  }
}
