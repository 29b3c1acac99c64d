/** Creates, starts, inspects, updates and removes the containers of a CRI runtime. */
import { globSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { type Clock, pollUntil } from '../../runtime/process/clock.js';
import { OomKills } from '../cgroups/oom-kills.js';
import {
  type ContainerResources,
  type ContainerSpec,
  type ContainerState,
  RuntimeError,
  type RuntimeEvent,
} from '../containers/container-runtime.js';
import { containerLabels, labels, type Owner, ownerLabels } from '../containers/identity.js';
import { assertSupported, containerConfigOf, resourcesOf, sandboxConfigFor } from './container-config.js';
import { containerStateOf, criLabels, SIGKILL_EXIT, stateNameOf } from './container-state.js';
import { CALL_MS, type CriClient, isKind } from './cri-client.js';
import type { CriImages } from './images.js';
import type { LogFiles } from './log-files.js';
import { containerState } from './messages.js';
import { cri } from './methods.js';
import { despiteExit } from './despite-exit.js';
import { whileBusy } from './while-busy.js';
import type { RuntimeSetUp } from './runtime-set-up.js';
import type { KnownSandbox } from './sandbox-config.js';
import { usageOf } from './stats.js';
import { criSignalOf, signalAndWait, signalNumberOf } from './stop-signal.js';

interface Dependencies {
  readonly client: CriClient;
  readonly owner: Owner;
  readonly clock: Clock;
  readonly setUp: RuntimeSetUp;
  readonly images: CriImages;
  readonly logFiles: LogFiles;
  /** Receives each change of a known container, whichever call has noticed it. */
  readonly report: (event: RuntimeEvent) => void;
}

const STATES = ['created', 'running', 'exited'];
const EXIT_POLL_MS = 20;

export class CriContainers {
  readonly known = new Map<string, ContainerState>();
  readonly #oomKills = new OomKills();
  /** They are a side channel. */
  readonly #throttleCounters = globSync('/sys/devices/system/cpu/cpu[0-9]*/thermal_throttle');

  constructor(private readonly deps: Dependencies) {}

  async create({ sandbox, config: sandboxConfig }: KnownSandbox, spec: ContainerSpec): Promise<string> {
    const { client, owner, clock, setUp, images, logFiles } = this.deps;
    const facts = await setUp.facts();
    assertSupported(spec, facts);
    await assertSourcesExist(spec);
    const ownSignal = facts.info.name === 'containerd' ? signalNumberOf(spec.stopSignal) : undefined;
    const own = {
      ...containerLabels(owner, sandbox.id, spec),
      [criLabels.imageId]: await images.idOf(spec.image),
      [criLabels.cgroupParent]: spec.cgroupParent ?? '',
      [criLabels.streams]: [spec.stdin && 'stdin', spec.tty && 'tty'].filter(Boolean).join(),
      ...(ownSignal && { [criLabels.stopSignal]: String(ownSignal) }),
    };
    const environment = { sandbox: sandboxConfig, labels: own, info: facts.info, maskedPaths: this.#throttleCounters };
    const request = {
      sandboxId: sandbox.id,
      config: containerConfigOf(spec, environment),
      sandboxConfig: sandboxConfigFor(spec, sandboxConfig),
    };
    if (spec.cgroupParent) this.#oomKills.watch(spec.cgroupParent);
    logFiles.create(spec);
    const attempt = async () =>
      (await this.#findExisting(spec)) ?? (await client.call(cri.createContainer, request)).id!;
    const id = await whileBusy(clock, attempt).catch((error: RuntimeError) => {
      throw /failed to resolve image|image not known/.test(error.message)
        ? new RuntimeError('image-not-found', error.message)
        : error;
    });
    await this.find(id);
    return id;
  }

  /** Whether `stop` sends the container this signal. A runtime that honors CRI's field reports it back. */
  async hasStopSignal(id: string, signal: string): Promise<boolean> {
    if (this.known.get(id)?.labels[criLabels.stopSignal]) return true;
    const { status } = (await this.deps.client.find(cri.containerStatus, { id })) ?? {};
    return Boolean(status?.stopSignal) && status?.stopSignal === criSignalOf(signal);
  }

  async #findExisting({ pod, name, attempt }: ContainerSpec): Promise<string | undefined> {
    const identity = { [labels.podUid]: pod.uid, [labels.containerName]: name, [labels.attempt]: String(attempt) };
    const filter = { labels: { ...ownerLabels(this.deps.owner), ...identity } };
    return (await this.deps.client.call(cri.listContainers, { filter })).items?.[0]?.id;
  }

  /** Idempotent. A container that fails to start counts as exited. Throws `start-failed` or `not-found`. */
  async start(id: string): Promise<void> {
    const start = () => this.deps.client.call(cri.startContainer, { id }, { kind: 'start-failed' });
    const failure = await whileBusy(this.deps.clock, start).then(
      () => undefined,
      (error: RuntimeError) => error,
    );
    const state = await this.find(id);
    if (!state) throw new RuntimeError('not-found', `container ${id} no longer exists`);
    if (failure && state.startedAtMs === undefined)
      throw isKind(failure, 'unavailable') ? failure : new RuntimeError('start-failed', state.error ?? failure.message);
  }

  async find(id: string): Promise<ContainerState | undefined> {
    const { client } = this.deps;
    let { status } = (await client.find(cri.containerStatus, { id })) ?? {};
    // The runtime has lost track of the process. Stopping it settles the state, as in the kubelet.
    if (status?.state === containerState.unknown) {
      await this.stop(id, 0);
      status = (await client.find(cri.containerStatus, { id }))?.status;
    }
    if (!status) {
      this.#forget(id);
      return undefined;
    }
    const [state, before] = [this.#withOomKill(containerStateOf(status)), this.known.get(id)];
    // Replies may overtake each other.
    if (before && STATES.indexOf(before.state) > STATES.indexOf(state.state)) return before;
    this.known.set(id, state);
    if (state.state === 'running') this.deps.logFiles.watch(state);
    else this.deps.logFiles.unwatch(id);
    if (before && before.state !== state.state)
      this.deps.report({ kind: state.state === 'running' ? 'started' : 'exited', id, pod: state.pod });
    return state;
  }

  #forget(id: string): void {
    const known = this.known.get(id);
    if (!known) return;
    this.known.delete(id);
    this.deps.logFiles.unwatch(id);
    this.deps.report({ kind: 'removed', id, pod: known.pod });
  }

  /** Adds an OOM kill that the runtime has missed. */
  #withOomKill(state: ContainerState): ContainerState {
    const parent = state.labels[criLabels.cgroupParent];
    if (parent && state.state === 'running') this.#oomKills.watch(parent);
    const isExplained = parent && state.exitCode === SIGKILL_EXIT && this.#oomKills.explains(parent, state.id);
    return isExplained ? { ...state, oomKilled: true } : state;
  }

  /** Inspects only the containers that have changed. */
  async list(): Promise<ContainerState[]> {
    const { client, owner } = this.deps;
    const missing = new Set(this.known.keys());
    const { items = [] } = await client.call(cri.listContainers, { filter: { labels: ownerLabels(owner) } });
    const found = await Promise.all(
      items.map(async ({ id = '', state }) => {
        missing.delete(id);
        const known = this.known.get(id);
        return known?.state === stateNameOf(state) && state !== containerState.unknown ? known : this.find(id);
      }),
    );
    for (const id of missing) this.#forget(id);
    return found.filter((state) => state !== undefined);
  }

  /** Throws `invalid` if the container uses more memory than the new limit, for which cgroup v2 would kill it. */
  async updateResources(id: string, resources: ContainerResources): Promise<void> {
    const { client, setUp } = this.deps;
    if (!(await this.find(id))) throw new RuntimeError('not-found', `container ${id} no longer exists`);
    const { memoryBytes } = resources;
    const used = memoryBytes ? ((await usageOf(client, id))?.usage.workingSetBytes ?? 0) : 0;
    if (memoryBytes && used >= memoryBytes)
      throw new RuntimeError(
        'invalid',
        `attempting to set memory limit (${memoryBytes}) below current usage (${used})`,
      );
    await client.call(cri.updateResources, { id, linux: resourcesOf(resources, (await setUp.facts()).info) });
  }

  async stop(id: string, graceSeconds: number): Promise<void> {
    const { client, clock } = this.deps;
    const state = graceSeconds > 0 ? (this.known.get(id) ?? (await this.find(id))) : undefined;
    const signal = Number(state?.labels[criLabels.stopSignal]);
    const hasWaited = signal > 0 && (await signalAndWait(client, id, signal, graceSeconds * 1_000));
    const left = hasWaited ? 0 : Math.ceil(graceSeconds);
    const deadlineMs = left * 1_000 + CALL_MS;
    await despiteExit(clock, () => client.find(cri.stopContainer, { id, graceSeconds: left }, { deadlineMs }));
    // If the task has already exited, containerd may answer before its CRI plugin has recorded the exit.
    if (hasWaited)
      await pollUntil(clock, { deadlineMs: CALL_MS, intervalMs: EXIT_POLL_MS }, () => this.#hasStopped(id));
  }

  async #hasStopped(id: string): Promise<boolean> {
    const { status } = (await this.deps.client.find(cri.containerStatus, { id })) ?? {};
    return status?.state !== containerState.running;
  }

  async remove(id: string): Promise<void> {
    const state = this.known.get(id) ?? (await this.find(id));
    const { client, clock } = this.deps;
    await whileBusy(clock, () => despiteExit(clock, () => client.find(cri.removeContainer, { id })));
    if (state) this.deps.logFiles.remove(state);
    this.#forget(id);
  }
}

/** The runtime would create a missing source as a directory, and the container would write to the wrong disk. */
async function assertSourcesExist({ mounts }: ContainerSpec): Promise<void> {
  for (const { hostPath } of mounts)
    await stat(hostPath).catch(({ code }: NodeJS.ErrnoException) => {
      if (code === 'ENOENT') throw new RuntimeError('invalid', `bind source path does not exist: ${hostPath}`);
    });
}
