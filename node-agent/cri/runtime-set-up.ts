/** Caches a CRI runtime's facts, and gives it what it needs before the first sandbox. */
import { type Clock, sleep } from '../../runtime/process/clock.js';
import { RuntimeError } from '../containers/container-runtime.js';
import { InstalledPlugin } from './cni-config.js';
import { installCniPlugin } from './cni-plugin.js';
import type { CriClient } from './cri-client.js';
import { readHugePages } from './machine-facts.js';
import { findUnreadiness, queryRuntimeFacts, type RuntimeFacts } from './runtime-facts.js';
import type { NetworkPorts } from './sandbox-network.js';

/** The runtime notices a new CNI configuration within milliseconds. If it does not, the sandbox reports why. */
const NETWORK_POLL_MS = 20;
const NETWORK_POLLS_MAX = 250;

/** Runs `work` once, and again after a failure or `forget`. */
class Once<T> {
  #result: Promise<T> | undefined;

  constructor(private readonly work: () => Promise<T>) {}

  get(): Promise<T> {
    return (this.#result ??= this.work().catch((error: unknown) => {
      this.forget();
      throw error;
    }));
  }

  forget(): void {
    this.#result = undefined;
  }
}

interface Dependencies extends Pick<NetworkPorts, 'externalPlugin'> {
  readonly client: CriClient;
  readonly clock: Clock;
  readonly hasOwnNetwork: boolean;
  readonly ensureSandboxImage: () => Promise<void>;
}

export class RuntimeSetUp {
  readonly #facts = new Once(() => queryRuntimeFacts(this.deps.client));
  readonly #image = new Once(() => this.deps.ensureSandboxImage());
  readonly #network = new Once(() => this.#installNetwork());
  readonly #installed: InstalledPlugin | undefined;

  constructor(private readonly deps: Dependencies) {
    this.#installed = deps.externalPlugin && new InstalledPlugin(deps.client, deps.clock, deps.externalPlugin);
  }

  /** Huge pages are read each time, because they can be reserved while the node runs. */
  async facts(): Promise<RuntimeFacts> {
    const facts = await this.#facts.get();
    return facts.info.hugePages ? { ...facts, info: { ...facts.info, hugePages: readHugePages() } } : facts;
  }

  /** Looks for the sandbox image every time, because `crictl rmi --prune` deletes it. */
  async prepareSandboxes(isOnHostNetwork: boolean): Promise<void> {
    const image = this.#image.get().finally(() => this.#image.forget());
    await Promise.all([image, !isOnHostNetwork && this.deps.hasOwnNetwork && this.#network.get()]);
    // containerd could not remove a sandbox that it had begun without a network.
    const problem = isOnHostNetwork ? undefined : await this.findNetworkProblem();
    if (problem !== undefined) throw new RuntimeError('start-failed', `network is not ready: ${problem}`);
  }

  /** Returns why the installed CNI plug-in cannot connect pods. Undefined if it can, or the node does not use it. */
  async findNetworkProblem(): Promise<string | undefined> {
    return this.#installed?.findProblem((await this.facts()).cni.configDirectory);
  }

  /** Call when the runtime or its files may have changed. */
  forget(): void {
    for (const once of [this.#facts, this.#network]) once.forget();
  }

  async #installNetwork(): Promise<void> {
    const { client, clock } = this.deps;
    installCniPlugin((await this.facts()).cni);
    for (let poll = 0; poll < NETWORK_POLLS_MAX && (await findUnreadiness(client, 'NetworkReady')); poll++)
      await sleep(clock, NETWORK_POLL_MS);
  }
}
