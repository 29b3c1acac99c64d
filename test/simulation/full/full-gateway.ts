/**
 * A gateway assembled as by `troupe gateway`, without sockets. A request returns the response, or that its outcome is
 * unknown.
 */
import { ApiServerFactory } from '../../../server/api/api-server.js';
import { readerSharing } from '../../../server/cluster/sharing.js';
import { ensureObjects } from '../../../server/control-plane/ensure-objects.js';
import type { ApiRequest } from '../../../gateway/api-request.js';
import { GatewayCore } from '../../../gateway/gateway-server.js';
import { CrdWatcher } from '../../../runtime/kinds/crd-watcher.js';
import { sleep } from '../../../runtime/process/clock.js';
import { TypeCaches } from '../../../runtime/views/type-caches.js';
import { bootstrapObjects } from '../../../schemas/kinds/core/bootstrap-objects.js';
import { ComponentClients } from '../../../server/wiring/component-clients.js';
import { createContainer } from '../../../server/wiring/wiring.js';
import type { Answer } from '../api-client.js';
import type { StoreServer } from '../hosts/store-server.js';
import type { FaultyBus } from '../world/faulty-bus.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { World } from '../../../simulator/world/world.js';
import { portsOf } from './full-host.js';
import { responseObject } from '../../../simulator/cluster/response-object.js';
import { FIXED_CA } from '../../../simulator/cluster/stand-ins.js';

const ADMIN = { name: 'kubernetes-admin', groups: ['system:masters', 'system:authenticated'] };
const RETRY_MS = 1_000;

export class FullGateway {
  #life: SimProcess | undefined;
  #lives = 0;
  #core: GatewayCore | undefined;

  constructor(
    readonly name: string,
    private readonly world: World,
    private readonly bus: FaultyBus,
    private readonly server: StoreServer,
  ) {}

  /** Whether the gateway can serve requests. */
  get isReady(): boolean {
    return (this.#life?.isAlive ?? false) && this.#core !== undefined;
  }

  start(): void {
    if (this.#life?.isAlive) return;
    const life = this.world.life(`${this.name}#${++this.#lives}`);
    this.#life = life;
    this.#core = undefined;
    void this.#run(life);
  }

  async #run(life: SimProcess): Promise<void> {
    const ports = portsOf(life, this.bus, this.server);
    const container = createContainer(ports, readerSharing(ports));
    await container.resolve(CrdWatcher).start();
    const [caches, client] = [container.resolve(TypeCaches), container.resolve(ComponentClients).clientFor('gateway')];
    const core = new GatewayCore(container.resolve(ApiServerFactory).gatewayOptions());
    const objects = bootstrapObjects({
      caCertificatePem: FIXED_CA,
      apiHost: '127.0.0.1',
      apiPort: 6443,
      serviceAddress: '10.96.0.1',
    });
    for (let exists = false; !exists;) {
      exists = await ensureObjects(caches, client, objects).then(
        () => true,
        (error: { code?: number }) => {
          if ((error.code ?? 500) < 429) this.world.fail(error as Error);
          return false;
        },
      );
      if (!exists) await sleep(life.clock, RETRY_MS);
    }
    if (this.#life === life) this.#core = core;
  }

  kill(): void {
    this.#life?.kill();
    this.#core = undefined;
  }

  /** Opens a watch that lasts as long as the gateway, and calls `onEvents` with each chunk. */
  async watch(target: string, onEvents: (bytes: Uint8Array) => void): Promise<void> {
    const response = await this.#core!.server.handle(requestOf('GET', target, undefined, ''));
    const write = (bytes: Uint8Array) => (onEvents(bytes), true);
    response.run!({ queuedBytes: 0, write, end() {}, abort() {}, onDrain() {}, onClose() {} });
  }

  async request(method: string, target: string, body?: object, contentType = 'application/json'): Promise<Answer> {
    const [life, core] = [this.#life, this.#core];
    if (!life?.isAlive || !core) return { kind: 'refused' };
    return new Promise((resolve) => {
      life.onDeath(() => resolve({ kind: 'unknown' }));
      void core.server.handle(requestOf(method, target, body, contentType)).then((response) => {
        const answer = { kind: 'answered', code: response.status, body: responseObject(response) } as const;
        this.world.trace.add(
          `${life.name} ${method} ${target} → ${answer.code} ${answer.body.metadata?.resourceVersion ?? ''} ${(answer.body as { message?: string }).message ?? ''}`,
        );
        life.whenAwake(() => life.isAlive && resolve(answer));
      });
    });
  }
}

function requestOf(method: string, target: string, body: object | undefined, contentType: string): ApiRequest {
  const bytes = body === undefined ? undefined : Buffer.from(JSON.stringify(body));
  const headers = bytes ? { 'content-type': contentType, 'content-length': String(bytes.length) } : {};
  return { method, target, headers: { accept: 'application/json', ...headers }, body: bytes, identity: ADMIN };
}
