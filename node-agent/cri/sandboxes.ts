/** Creates, inspects and removes the sandboxes of a CRI runtime. */
import { availableParallelism } from 'node:os';
import type { Clock } from '../../runtime/process/clock.js';
import { needsCgroupRemoval, removePodCgroup } from '../cgroups/pod-cgroup.js';
import { RuntimeError, type RuntimeEvent, type Sandbox, type SandboxSpec } from '../containers/container-runtime.js';
import { labels, type Owner, ownerLabels } from '../containers/identity.js';
import { Limiter } from '../../runtime/process/limiter.js';
import { CALL_MS, type CriClient } from './cri-client.js';
import type { LogFiles } from './log-files.js';
import { SANDBOX_READY } from './messages.js';
import { cri } from './methods.js';
import { despiteExit } from './despite-exit.js';
import { whileBusy } from './while-busy.js';
import type { RuntimeSetUp } from './runtime-set-up.js';
import { firstUserIdOf, type KnownSandbox, knownSandboxOf, sandboxConfigOf } from './sandbox-config.js';
import { NO_NETWORK, type SandboxNetwork } from './sandbox-network.js';
import { chooseUserIds } from './user-ids.js';

interface Dependencies {
  readonly client: CriClient;
  readonly owner: Owner;
  readonly clock: Clock;
  readonly setUp: RuntimeSetUp;
  readonly network: SandboxNetwork;
  readonly logFiles: LogFiles;
  /** Receives the exit of each known sandbox, whichever call has noticed it. */
  readonly report: (event: RuntimeEvent) => void;
}

/** Messages that do not name their cause. */
const HINTS: readonly (readonly [pattern: RegExp, hint: string])[] = [
  [/cni (plugin|config) not initialized|no address to this pod/, NO_NETWORK],
  [
    /failed to find plugin/,
    'install the reference CNI plug-ins in that directory: see docs/install/runtimes.md#cni-plug-ins',
  ],
  [
    /failed to mount rootfs.*overlay/,
    "the file system of the runtime's images must support overlayfs, as ext4 and XFS do",
  ],
  [
    /can't get final child's PID|oom_score_adj/,
    'without CAP_SYS_RESOURCE, containerd needs restrict_oom_score_adj = true',
  ],
];

export class CriSandboxes {
  readonly known = new Map<string, KnownSandbox>();
  /** More sandboxes at once would only delay the first pods. */
  readonly #limiter = new Limiter(Math.max(4, 2 * availableParallelism()));
  /** The first user IDs of the sandboxes that are being created. */
  readonly #reservedUserIds = new Set<number | undefined>();

  constructor(private readonly deps: Dependencies) {}

  async create(spec: SandboxSpec, isWanted: () => boolean): Promise<Sandbox> {
    const { clock, network } = this.deps;
    const attempt = async () => (await this.#findExisting(spec)) ?? this.#run(spec, isWanted);
    const known = await whileBusy(clock, attempt);
    await network.activate(known);
    return known.sandbox;
  }

  async #findExisting({ pod, attempt }: SandboxSpec): Promise<KnownSandbox | undefined> {
    const wanted = { ...ownerLabels(this.deps.owner), [labels.podUid]: pod.uid, [labels.attempt]: String(attempt) };
    const { items } = await this.deps.client.call(cri.listSandboxes, { filter: { labels: wanted } });
    return items?.[0]?.id === undefined ? undefined : this.find(items[0].id);
  }

  async #run(spec: SandboxSpec, isWanted: () => boolean): Promise<KnownSandbox> {
    const { client, owner, setUp, network, logFiles } = this.deps;
    await setUp.prepareSandboxes(spec.hostNetwork);
    const firstUserId = spec.ownUsers ? await this.#reserveUserIds(spec) : undefined;
    const run = async (addresses: readonly string[]) => {
      if (!isWanted())
        throw new RuntimeError('unwanted', `pod ${spec.pod.name} was terminated while its sandbox was queued`);
      const config = sandboxConfigOf(spec, owner, {
        logDirectory: logFiles.directoryOf(spec.pod.uid),
        addresses,
        firstUserId,
      });
      const options = { kind: 'start-failed', deadlineMs: 2 * CALL_MS } as const;
      const { id = '' } = await client
        .call(cri.runSandbox, { config, handler: spec.runtimeHandler }, options)
        .catch((error: RuntimeError) => this.#handleFailure(spec, error));
      return this.get(id);
    };
    return network
      .withAddresses(spec, (addresses) => this.#limiter.run(() => run(addresses)))
      .finally(() => this.#reservedUserIds.delete(firstUserId));
  }

  async #handleFailure({ cgroupParent }: SandboxSpec, error: RuntimeError): Promise<never> {
    this.deps.setUp.forget(); // The CNI configuration may have been deleted.
    await this.#removeCgroup(cgroupParent);
    const hint = HINTS.find(([pattern]) => pattern.test(error.message))?.[1];
    throw hint ? new RuntimeError(error.kind, `${error.message} (${hint})`) : error;
  }

  /** A runtime without the feature would ignore the request, and run the pod with the machine's users. */
  async #reserveUserIds({ pod, runtimeHandler = '' }: SandboxSpec): Promise<number> {
    const { handlers = [] } = (await this.deps.setUp.facts()).info;
    if (!handlers.some(({ name, hasUserNamespaces }) => name === runtimeHandler && hasUserNamespaces))
      throw new RuntimeError('invalid', "can't set `spec.hostUsers: false`, runtime does not support user namespaces");
    const others = [...this.known.values()].filter(({ sandbox }) => sandbox.pod.uid !== pod.uid);
    const taken = new Set([...this.#reservedUserIds, ...others.map(({ config }) => firstUserIdOf(config))]);
    const first = chooseUserIds(pod.uid, taken);
    this.#reservedUserIds.add(first);
    return first;
  }

  async find(id: string): Promise<KnownSandbox | undefined> {
    const { client, network } = this.deps;
    const { status, info } = (await client.find(cri.sandboxStatus, { id, verbose: true })) ?? {};
    if (!status) {
      this.#forget(id);
      return undefined;
    }
    const found = knownSandboxOf(status, info?.['info']);
    const isStopped = this.known.get(id)?.hasNetwork === false;
    const known = isStopped ? { ...found, hasNetwork: false } : found;
    if (known.hasNetwork) network.hold(known);
    this.#update(id, known);
    return known;
  }

  /** Throws `not-found`. */
  async get(id: string): Promise<KnownSandbox> {
    const known = this.known.get(id) ?? (await this.find(id));
    if (!known) throw new RuntimeError('not-found', `sandbox ${id} no longer exists`);
    return known;
  }

  /** Inspects only the sandboxes that have changed. */
  async list(): Promise<Sandbox[]> {
    const { client, owner, network } = this.deps;
    const missing = new Set(this.known.keys());
    const { items = [] } = await client.call(cri.listSandboxes, { filter: { labels: ownerLabels(owner) } });
    const found = await Promise.all(
      items.map(async ({ id = '', state = SANDBOX_READY }) => {
        missing.delete(id);
        const known = this.known.get(id);
        return known?.sandbox.running === (state === SANDBOX_READY) ? known : this.find(id);
      }),
    );
    for (const id of missing) this.#forget(id);
    const all = found.filter((known) => known !== undefined);
    await network.repair(all.filter((known) => this.known.get(known.sandbox.id) === known));
    return all.map(({ sandbox }) => sandbox);
  }

  /** Also kills the sandbox's containers. */
  async stop(id: string): Promise<void> {
    const { client, clock, network } = this.deps;
    const known = this.known.get(id);
    if (known) this.known.set(id, { ...known, address: undefined }); // Keeps a listing from connecting it again.
    await network.closePorts(id);
    await despiteExit(clock, () => client.find(cri.stopSandbox, { id }));
    if (known) this.known.set(id, { ...known, sandbox: { ...known.sandbox, running: false }, hasNetwork: false });
    network.release(id);
  }

  /** The pod's cgroup goes first, because only the sandbox would remind the next agent of it. */
  async remove(id: string): Promise<void> {
    const known = this.known.get(id) ?? (await this.find(id));
    if (!known) return;
    await this.stop(id);
    const { uid } = known.sandbox.pod;
    const isLast = () => ![...this.known.values()].some(({ sandbox }) => sandbox.pod.uid === uid && sandbox.id !== id);
    await this.#removeCgroup(known.config.linux?.cgroupParent);
    await despiteExit(this.deps.clock, () => this.deps.client.find(cri.removeSandbox, { id }));
    if (isLast()) this.deps.logFiles.removePod(uid);
    this.#forget(id);
  }

  /** Does nothing while the pod has processes. */
  async #removeCgroup(parent: string | undefined): Promise<void> {
    if (needsCgroupRemoval(parent)) await removePodCgroup(parent).catch(() => {});
  }

  #update(id: string, known: KnownSandbox | undefined): void {
    const before = this.known.get(id)?.sandbox;
    if (known) this.known.set(id, known);
    else this.known.delete(id);
    if (before?.running && !known?.sandbox.running) this.deps.report({ kind: 'sandbox-exited', id, pod: before.pod });
  }

  #forget(id: string): void {
    this.#update(id, undefined);
    this.deps.network.release(id);
  }
}
