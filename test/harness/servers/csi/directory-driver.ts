/**
 * A CSI driver with real mounts, in which each volume is a local directory. Like a vendor's driver, it also serves a
 * registrar socket. Tests can stop it before or after any call.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  expandVolume,
  getCapabilities,
  getNode,
  getPlugin,
  nodeCapabilities,
  publishVolume,
  stageVolume,
  notifyRegistrationStatus,
  unpublishVolume,
  unstageVolume,
} from '../../../../node-agent/volumes/csi/csi-messages.js';
import { GrpcServer } from '../../../../runtime/grpc/grpc-server.js';

export const DRIVER = 'folders.example.com';

export interface DriverHooks {
  /**
   * Called with `stage before`, `stage after` and so on. A promise that never resolves simulates a crash of the driver
   * or the agent at that point.
   */
  at?: (point: string) => Promise<void> | void;
}

const isMounted = (path: string) =>
  readFileSync('/proc/self/mountinfo', 'utf8')
    .split('\n')
    .some((line) => line.split(' ')[4] === path);

function bind(from: string, to: string): void {
  mkdirSync(to, { recursive: true });
  if (!isMounted(to)) execFileSync('mount', ['--bind', from, to]);
}

function unbind(path: string): void {
  if (isMounted(path)) execFileSync('umount', [path]);
}

export class DirectoryDriver {
  readonly hooks: DriverHooks = {};
  readonly calls: string[] = [];
  /** The last request of each method. */
  readonly told: Record<string, any> = {};
  registered: { isRegistered?: boolean | undefined; error?: string | undefined } | undefined;
  readonly #servers = [new GrpcServer(), new GrpcServer()] as const;

  /** `root` is the kubelet's directory. `data` holds the volumes. */
  constructor(
    private readonly root: string,
    private readonly data: string,
    private readonly capabilities: readonly number[] = [nodeCapabilities.stage, nodeCapabilities.expand],
  ) {
    const rpc = this.capabilities.map((type) => ({ rpc: { type } }));
    this.#servers[0]
      .answer(getCapabilities, () => ({ capabilities: rpc }))
      .answer(getNode, () => ({ id: 'machine-1', volumesMax: 7, topology: { segments: { 'example.com/rack': 'r1' } } }))
      .answer(stageVolume, (request) =>
        this.#do('stage', request, () => bind(this.#folderOf(request.volumeId!), request.stagingPath!)),
      )
      .answer(unstageVolume, (request) => this.#do('unstage', request, () => unbind(request.stagingPath!)))
      .answer(publishVolume, (request) =>
        this.#do('publish', request, () =>
          bind(request.stagingPath || this.#folderOf(request.volumeId!), request.targetPath!),
        ),
      )
      .answer(unpublishVolume, (request) =>
        this.#do('unpublish', request, () => {
          unbind(request.targetPath!);
          if (existsSync(request.targetPath!)) rmdirSync(request.targetPath!);
        }),
      )
      .answer(expandVolume, (request) => this.#do('expand', request, () => {}));
    this.#servers[1]
      .answer(getPlugin, () => ({ type: 'CSIPlugin', name: DRIVER, endpoint: this.#socket, versions: ['1.0.0'] }))
      .answer(notifyRegistrationStatus, (status) => {
        this.registered = status;
        return {};
      });
  }

  async start(): Promise<void> {
    mkdirSync(join(this.root, 'plugins', DRIVER), { recursive: true });
    mkdirSync(join(this.root, 'plugins_registry'), { recursive: true });
    await this.#servers[0].listen(this.#socket);
    await this.#servers[1].listen(this.#registration);
  }

  stop(): void {
    for (const server of this.#servers) server.close();
    rmSync(this.#registration, { force: true });
  }

  get #socket(): string {
    return join(this.root, 'plugins', DRIVER, 'csi.sock');
  }

  get #registration(): string {
    return join(this.root, 'plugins_registry', `${DRIVER}-reg.sock`);
  }

  #folderOf(volume: string): string {
    const folder = join(this.data, volume);
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, 'name'), volume);
    return folder;
  }

  async #do(name: string, request: object, work: () => void): Promise<Record<string, never>> {
    this.calls.push(name);
    this.told[name] = request;
    await this.hooks.at?.(`${name} before`);
    work();
    await this.hooks.at?.(`${name} after`);
    return {};
  }
}
