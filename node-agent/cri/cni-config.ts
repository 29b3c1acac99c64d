/** Finds out whether the machine's installed CNI plug-in is ready, and makes the runtime notice its configuration. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Clock } from '../../runtime/process/clock.js';
import { textOf } from '../cgroups/cgroup-tree.js';
import { pluginChainOf } from './cni-chain.js';
import type { CriClient } from './cri-client.js';
import { cri } from './methods.js';
import { parseInfo } from './runtime-facts.js';
import { tryReadDirectory } from '../../runtime/process/try-read.js';

/** A runtime that still watches its directory loads a configuration within milliseconds. */
const LOAD_MS = 5_000;

export const isCniConfig = (name: string): boolean => /\.(conf|conflist|json)$/.test(name);

export interface ExternalPlugin {
  /** Receives the result of `pluginChainOf`, and returns why the node must not use these plug-ins. */
  findProblem(chain: readonly string[]): string | undefined;
  /** Absent if Troupe does not run the runtime. Containers keep running. Must not reject. */
  readonly restartRuntime?: (() => Promise<void>) | undefined;
}

/** What containerd's verbose status shows as `cniconfig`. */
interface LoadedNetworks {
  readonly Networks: readonly { readonly IFName?: string; readonly Config?: { readonly Source?: string } }[] | null;
}

/** Runtimes use the first file by name. */
function findFirstConfig(directory: string): string | undefined {
  const [first] = tryReadDirectory(directory).filter(isCniConfig).sort();
  return first && join(directory, first);
}

/** containerd reloads the directory when a file is written or deleted, but misses one that is moved or linked there. */
function triggerReload(directory: string): void {
  const file = join(directory, '.troupe-reload');
  try {
    writeFileSync(file, '');
    rmSync(file);
  } catch {
    // In a read-only directory, the runtime has missed nothing.
  }
}

export class InstalledPlugin {
  #lastRead: string | undefined;
  /** When the runtime is restarted unless it has loaded `#lastRead` by then. Infinite once that was done. */
  #restartAtMs: number | undefined;

  constructor(
    private readonly client: CriClient,
    private readonly clock: Clock,
    private readonly plugin: ExternalPlugin,
  ) {}

  /** Returns why pods cannot be connected now. Throws RuntimeError. */
  async findProblem(directory: string): Promise<string | undefined> {
    const file = findFirstConfig(directory);
    const onDisk = file && textOf(file);
    if (onDisk !== this.#lastRead) {
      [this.#lastRead, this.#restartAtMs] = [onDisk, undefined];
      triggerReload(directory);
    }
    const { status, info } = await this.client.call(cri.status, { verbose: true });
    const { isTrue, message = '' } = status?.conditions?.find(({ type }) => type === 'NetworkReady') ?? {};
    if (!isTrue) {
      if (file) this.#restartIfStuck();
      const fix = file
        ? `check that ${file} is valid`
        : `install a CNI plug-in that writes its configuration to ${directory}`;
      // It starts like the kubelet's message, which users search for.
      return `container runtime network not ready: NetworkReady=false message:${message}; ${fix}`;
    }
    this.#restartAtMs = undefined;
    // What the runtime has loaded counts, if it shows that: the file may be newer.
    const loaded = parseInfo<LoadedNetworks>(info?.['cniconfig']).Networks?.find(({ IFName }) => IFName !== 'lo');
    const config = loaded ? loaded.Config?.Source : onDisk;
    return this.plugin.findProblem(pluginChainOf(config, (name) => textOf(join(directory, name))));
  }

  /** containerd 1 no longer watches a directory that was deleted and created again. */
  #restartIfStuck(): void {
    const nowMs = this.clock.monotonic();
    this.#restartAtMs ??= nowMs + LOAD_MS;
    if (nowMs < this.#restartAtMs) return;
    this.#restartAtMs = Number.POSITIVE_INFINITY;
    void this.plugin.restartRuntime?.();
  }
}
