/** Finds out whether the machine's installed CNI plug-in is ready, and which plug-in makes the pods' interfaces. */
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { textOf } from '../cgroups/cgroup-tree.js';
import type { CriClient } from './cri-client.js';
import { cri } from './methods.js';
import { parseInfo } from './runtime-facts.js';

export const isCniConfig = (name: string): boolean => /\.(conf|conflist|json)$/.test(name);

interface CniConfig {
  readonly type?: unknown;
  readonly plugins?: readonly CniConfig[];
  /** Flannel's settings for the plug-in that it calls. */
  readonly delegate?: CniConfig;
  /** Multus's default network comes first. */
  readonly delegates?: readonly CniConfig[];
}

/** What containerd's verbose status shows as `cniconfig`. */
interface LoadedNetworks {
  readonly Networks: readonly { readonly IFName?: string; readonly Config?: { readonly Source?: string } }[] | null;
}

function mainTypeOf({ type, plugins, delegate, delegates }: CniConfig): unknown {
  const inner = plugins?.[0] ?? delegates?.[0];
  if (inner) return mainTypeOf(inner);
  return type === 'flannel' ? (delegate?.type ?? 'bridge') : type;
}

/** Returns undefined if the configuration names no plug-in. */
export function mainPluginOf(config: string | undefined): string | undefined {
  const type = mainTypeOf(parseInfo<CniConfig>(config));
  return typeof type === 'string' ? type : undefined;
}

/** Runtimes use the first file by name. */
function readFirstConfig(directory: string): string | undefined {
  const [first] = existsSync(directory) ? readdirSync(directory).filter(isCniConfig).sort() : [];
  return first && textOf(join(directory, first));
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

  /** `check` receives the type of the main plug-in, and returns why the node must not use it. */
  constructor(
    private readonly client: CriClient,
    private readonly check: (type: string | undefined) => string | undefined,
  ) {}

  /** Returns why pods cannot be connected now. Throws RuntimeError. */
  async findProblem(directory: string): Promise<string | undefined> {
    const onDisk = readFirstConfig(directory);
    if (onDisk !== this.#lastRead) triggerReload(directory);
    this.#lastRead = onDisk;
    const { status, info } = await this.client.call(cri.status, { verbose: true });
    const { isTrue, message = '' } = status?.conditions?.find(({ type }) => type === 'NetworkReady') ?? {};
    // It starts like the kubelet's message, which users search for.
    if (!isTrue)
      return `container runtime network not ready: NetworkReady=false message:${message}; install a CNI plug-in that writes its configuration to ${directory}`;
    // What the runtime has loaded counts, if it shows that: the file may be newer.
    const loaded = parseInfo<LoadedNetworks>(info?.['cniconfig']).Networks?.find(({ IFName }) => IFName !== 'lo');
    return this.check(mainPluginOf(loaded ? loaded.Config?.Source : onDisk));
  }
}
