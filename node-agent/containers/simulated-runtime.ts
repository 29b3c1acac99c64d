/**
 * A ContainerRuntime without real containers: pods go through their lifecycle on the Clock port. It represents the
 * machine, so it outlives the agent that uses it. With delays of 0 no timers are involved, so thousands of pods start
 * in one event loop turn.
 */
import type { BusStream } from '../../bus/stream.js';
import type { Clock, Timer } from '../../runtime/process/clock.js';
import { sleep } from '../../runtime/process/clock.js';
import type { Random } from '../../runtime/process/random.js';
import { type LogOptions, streamChannel } from '../../schemas/messages/node-link.js';
import {
  type ContainerResources,
  type ContainerRuntime,
  type ContainerSpec,
  type ContainerState,
  type ImageInfo,
  RuntimeError,
  type RuntimeEvent,
  type RuntimeInfo,
  type Sandbox,
  type SandboxSpec,
} from './container-runtime.js';
import { SimulatedRandomness, type SimulatedRandomnessOptions } from './simulated-randomness.js';
import { behaviourOf, type SimulatedBehaviour, simulatedExec } from './simulated-container.js';
import type { Pod } from '../../schemas/meta/object.js';
import { resumedPod } from './simulated-resume.js';
import { simulatedLog } from './simulated-logs.js';
import { serveHttp } from './simulated-port.js';
import { type SimulatedListener, SimulatedNetwork } from './simulated-network.js';

export const SIMULATED_MEMORY_BYTES = 256 * 1024 ** 3;

export interface SimulatedRuntimeOptions extends SimulatedRandomnessOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly network?: SimulatedNetwork;
  readonly cpuCores?: number;
  readonly memoryBytes?: number;
  readonly sandboxDelayMs?: number;
  /** How long an init container runs. */
  readonly initMs?: number;
}

interface SimulatedSandbox {
  spec: SandboxSpec;
  state: Sandbox;
  readonly containers: Set<string>;
}

interface SimulatedContainer {
  spec: ContainerSpec;
  readonly behaviour: SimulatedBehaviour;
  readonly sandboxId: string;
  state: ContainerState;
  timer?: Timer;
  readonly exitListeners: (() => void)[];
}

export class SimulatedRuntime implements ContainerRuntime {
  readonly #sandboxes = new Map<string, SimulatedSandbox>();
  readonly #containers = new Map<string, SimulatedContainer>();
  readonly #byIdentity = new Map<string, string>();
  readonly #watchers = new Set<(event: RuntimeEvent) => void>();
  readonly #network: SimulatedNetwork;
  readonly #randomness: SimulatedRandomness;
  readonly #machineId: string;
  #serial = 0;
  #down = false;

  constructor(private readonly options: SimulatedRuntimeOptions) {
    this.#machineId = Buffer.from(options.random.bytes(28)).toString('hex');
    this.#network = options.network ?? new SimulatedNetwork();
    this.#randomness = new SimulatedRandomness(options, options.random);
  }

  async info(): Promise<RuntimeInfo> {
    this.#assertReachable();
    return {
      name: 'simulated',
      version: '1.0.0',
      operatingSystem: 'linux',
      osImage: 'Simulated',
      kernelVersion: '6.1.0',
      architecture: 'amd64',
      cpuCores: this.options.cpuCores ?? 32,
      memoryBytes: this.options.memoryBytes ?? SIMULATED_MEMORY_BYTES,
      cgroupDriver: 'none',
      cgroupVersion: 2,
      hasAppArmor: true,
      hasSupplementalGroupsPolicy: true,
    };
  }

  async list(): Promise<{ sandboxes: readonly Sandbox[]; containers: readonly ContainerState[] }> {
    this.#assertReachable();
    return {
      sandboxes: [...this.#sandboxes.values()].map((sandbox) => sandbox.state),
      containers: [...this.#containers.values()].map((container) => container.state),
    };
  }

  async createSandbox(spec: SandboxSpec, isWanted = () => true): Promise<Sandbox> {
    this.#assertReachable();
    const identity = `sandbox/${spec.pod.uid}/${spec.attempt}`;
    const known = this.#sandboxes.get(this.#byIdentity.get(identity) ?? '');
    if (known) return known.state;
    if (this.options.sandboxDelayMs) await sleep(this.options.clock, this.options.sandboxDelayMs);
    const made = this.#sandboxes.get(this.#byIdentity.get(identity) ?? '');
    if (made) return made.state; // An agent that died during the call and its successor request the same sandbox.
    if (!isWanted())
      throw new RuntimeError('unwanted', `pod ${spec.pod.name} was terminated while its sandbox was queued`);
    const id = this.#newId();
    const ips = spec.hostNetwork ? [] : [this.#network.allocate({ healthy: () => this.#healthy(id) })];
    const state: Sandbox = {
      id,
      pod: spec.pod,
      attempt: spec.attempt,
      running: true,
      ips,
      createdAtMs: this.options.clock.now(),
      ...(spec.runtimeHandler ? { runtimeHandler: spec.runtimeHandler } : {}),
      labels: spec.labels,
    };
    this.#sandboxes.set(id, { spec, state, containers: new Set() });
    this.#byIdentity.set(identity, id);
    return state;
  }

  async sandbox(id: string): Promise<Sandbox | undefined> {
    this.#assertReachable();
    return this.#sandboxes.get(id)?.state;
  }

  async stopSandbox(id: string): Promise<void> {
    this.#assertReachable();
    const sandbox = this.#sandboxes.get(id);
    if (!sandbox?.state.running) return;
    for (const containerId of sandbox.containers) this.#exit(containerId, 137, 9);
    for (const ip of sandbox.state.ips) this.#network.release(ip);
    sandbox.state = { ...sandbox.state, running: false };
  }

  async removeSandbox(id: string): Promise<void> {
    this.#assertReachable();
    const sandbox = this.#sandboxes.get(id);
    if (!sandbox) return;
    await this.stopSandbox(id);
    for (const containerId of sandbox.containers) this.#remove(containerId);
    this.#sandboxes.delete(id);
    this.#byIdentity.delete(`sandbox/${sandbox.spec.pod.uid}/${sandbox.spec.attempt}`);
  }

  async createContainer(sandboxId: string, spec: ContainerSpec): Promise<string> {
    this.#assertReachable();
    const identity = identityOf(spec);
    const known = this.#byIdentity.get(identity);
    if (known !== undefined && this.#containers.has(known)) return known;
    const sandbox = this.#sandboxes.get(sandboxId);
    if (!sandbox) throw new RuntimeError('not-found', `sandbox ${sandboxId} not found`);
    const id = this.#newId();
    this.#containers.set(id, {
      spec,
      sandboxId,
      behaviour: behaviourOf(spec, this.options.initMs ?? 0),
      exitListeners: [],
      state: {
        id,
        pod: spec.pod,
        name: spec.name,
        kind: spec.kind,
        attempt: spec.attempt,
        state: 'created',
        createdAtMs: this.options.clock.now(),
        image: spec.image,
        imageId: spec.image,
        labels: spec.labels,
      },
    });
    sandbox.containers.add(id);
    this.#byIdentity.set(identity, id);
    return id;
  }

  async startContainer(id: string): Promise<void> {
    this.#assertReachable();
    const container = this.#container(id);
    if (container.state.state !== 'created') return;
    const delayMs = container.behaviour.startDelayMs ?? this.#randomness.startDelayMs();
    if (delayMs > 0) await sleep(this.options.clock, delayMs);
    if (container.behaviour.startError !== undefined) {
      container.state = { ...container.state, error: container.behaviour.startError };
      throw new RuntimeError('start-failed', container.behaviour.startError);
    }
    if (container.state.state !== 'created' || this.#containers.get(id) !== container) return;
    container.state = { ...container.state, state: 'running', startedAtMs: this.options.clock.now() };
    this.#emit('started', container.state);
    if (this.#randomness.fails()) return this.#exit(id, 1);
    const { exitAfterMs, exitCode } = container.behaviour;
    if (exitAfterMs !== undefined)
      container.timer = this.options.clock.after(exitAfterMs, () => this.#exit(id, exitCode));
  }

  async container(id: string): Promise<ContainerState | undefined> {
    this.#assertReachable();
    return this.#containers.get(id)?.state;
  }

  async updateResources(id: string, resources: ContainerResources): Promise<void> {
    this.#assertReachable();
    const container = this.#container(id);
    container.spec = { ...container.spec, resources: { ...container.spec.resources, ...resources } };
  }

  async stopContainer(id: string, graceSeconds: number): Promise<void> {
    this.#assertReachable();
    const container = this.#containers.get(id);
    if (container?.state.state !== 'running') return;
    const wantedMs = container.behaviour.stopDelayMs ?? this.#randomness.stopDelayMs();
    const killed = wantedMs > graceSeconds * 1_000;
    if (wantedMs === 0) return this.#terminate(container);
    const ended = new Promise<void>((resolve) => container.exitListeners.push(resolve));
    const delayMs = Math.min(wantedMs, graceSeconds * 1_000);
    this.options.clock.after(delayMs, () => (killed ? this.#exit(id, 137, 9) : this.#terminate(container)));
    await ended;
  }

  /** A server shuts down cleanly. A container that would have exited by itself has not done its work, so it fails. */
  #terminate({ state, behaviour }: SimulatedContainer): void {
    if (behaviour.runsToCompletion) this.#exit(state.id, 143, 15);
    else this.#exit(state.id, 0);
  }

  async removeContainer(id: string): Promise<void> {
    this.#assertReachable();
    this.#exit(id, 137, 9);
    this.#remove(id);
  }

  /**
   * Every image exists unless its last path segment starts with `missing`. It has a non-root user unless that segment
   * starts with `root`.
   */
  async image(reference: string): Promise<ImageInfo | undefined> {
    this.#assertReachable();
    if (isMissing(reference)) return undefined;
    return {
      id: reference,
      repoDigests: [],
      sizeBytes: 4_000_000,
      user: lastPartOf(reference).startsWith('root') ? '' : NON_ROOT_USER,
      env: [],
      workingDir: '/',
      entrypoint: [],
      command: [],
    };
  }

  async pullImage(reference: string): Promise<ImageInfo> {
    const image = await this.image(reference);
    if (image) return image;
    throw new RuntimeError(
      'image-not-found',
      `manifest for ${reference} not found: manifest unknown: manifest unknown`,
    );
  }

  /** Does nothing, since simulated containers read no files. */
  async unpackImage(): Promise<void> {}

  async readImageDirectory(): Promise<void> {}

  async listImages(): Promise<readonly { id: string; names: readonly string[]; sizeBytes: number }[]> {
    return [{ id: 'simulated', names: ['simulated:latest'], sizeBytes: 4_000_000 }];
  }

  async removeImage(_name: string): Promise<void> {}

  async execSync(id: string, command: readonly string[]): Promise<{ exitCode: number; output: string }> {
    this.#assertReachable();
    const container = this.#running(id);
    return simulatedExec(container.spec, container.behaviour.neverReady, command);
  }

  async exec(
    id: string,
    options: { command: readonly string[]; settings?: object },
    stream: BusStream,
  ): Promise<number> {
    if (options.settings)
      throw new RuntimeError('invalid', 'a simulated node cannot exec with a user, variables or a directory');
    const { exitCode, output } = simulatedExec(this.#running(id).spec, false, options.command);
    if (output) await stream.write(streamChannel.stdout, Buffer.from(output));
    return exitCode;
  }

  async attach(id: string, _options: object, stream: BusStream): Promise<void> {
    const container = this.#running(id);
    await stream.write(streamChannel.stdout, simulatedLog(container.state, NEWEST_LINE, this.options.clock.now()));
    await Promise.race([stream.closed, this.#waitForExit(container)]);
  }

  async logs(id: string, options: LogOptions, stream: BusStream): Promise<void> {
    this.#assertReachable();
    const container = this.#container(id);
    const bytes = simulatedLog(container.state, options, this.options.clock.now());
    if (bytes.length > 0) await stream.write(streamChannel.data, bytes);
    if (options.follow && container.state.state === 'running')
      await Promise.race([stream.closed, this.#waitForExit(container)]);
  }

  /** Replies to every request with a one-line HTTP response. */
  async portForward(sandboxId: string, port: number, stream: BusStream): Promise<void> {
    const sandbox = this.#sandboxes.get(sandboxId);
    if (!sandbox) throw new RuntimeError('not-found', `sandbox ${sandboxId} not found`);
    await serveHttp(sandbox.spec.pod.name, port, stream);
  }

  watch(onEvent: (event: RuntimeEvent) => void): { close(): void } {
    this.#watchers.add(onEvent);
    return { close: () => this.#watchers.delete(onEvent) };
  }

  async close(): Promise<void> {
    this.#watchers.clear();
  }

  /**
   * Simulated containers live in this process. After a restart, this recreates those that the control plane considers
   * running, with their IDs, addresses and start times, as a real machine would have kept them. Skips pods that already
   * exist.
   */
  resume(pods: readonly Pod[]): {
    readonly sandboxes: readonly Sandbox[];
    readonly containers: readonly ContainerState[];
  } {
    const sandboxes: Sandbox[] = [];
    const containers: ContainerState[] = [];
    for (const pod of pods) {
      const resumed = resumedPod(pod, this.options.clock.now());
      const identity = `sandbox/${pod.metadata.uid}/0`;
      if (!resumed || this.#byIdentity.has(identity)) continue;
      const { spec, containers: own } = resumed;
      const sandboxId = this.#newId();
      const ips = resumed.ips.filter((ip) => this.#network.claim(ip, { healthy: () => this.#healthy(sandboxId) }));
      const state: Sandbox = {
        id: sandboxId,
        pod: spec.pod,
        attempt: 0,
        running: true,
        ips,
        createdAtMs: resumed.createdAtMs,
        labels: spec.labels,
      };
      this.#sandboxes.set(sandboxId, { spec, state, containers: new Set(own.map((container) => container.state.id)) });
      this.#byIdentity.set(identity, sandboxId);
      for (const container of own) this.#resumeContainer(sandboxId, container.spec, container.state);
      sandboxes.push(state);
      containers.push(...own.map((container) => container.state));
    }
    return { sandboxes, containers };
  }

  #resumeContainer(sandboxId: string, spec: ContainerSpec, state: ContainerState): void {
    const behaviour = behaviourOf(spec, this.options.initMs ?? 0);
    const container: SimulatedContainer = { spec, behaviour, sandboxId, state, exitListeners: [] };
    this.#containers.set(state.id, container);
    this.#byIdentity.set(identityOf(spec), state.id);
    if (state.state !== 'running' || behaviour.exitAfterMs === undefined) return;
    const leftMs = (state.startedAtMs ?? 0) + behaviour.exitAfterMs - this.options.clock.now();
    container.timer = this.options.clock.after(Math.max(0, leftMs), () => this.#exit(state.id, behaviour.exitCode));
  }

  /**
   * Returns the listener on a port of the node itself, which is served by its hostNetwork pods. Undefined if none is
   * running.
   */
  hostListener(port: number): SimulatedListener | undefined {
    const running = [...this.#sandboxes.values()]
      .flatMap(({ spec, containers }) => (spec.hostNetwork ? [...containers] : []))
      .flatMap((id) => this.#containers.get(id) ?? [])
      .filter(({ state }) => state.state === 'running');
    if (running.length === 0) return undefined;
    return { healthy: () => !running.some(({ behaviour }) => behaviour.unreadyHostPorts.includes(port)) };
  }

  // Fault injection for tests and the simulation.

  /** While down, every call fails as `unavailable`. Containers keep running. */
  setDown(down: boolean): void {
    this.#down = down;
  }

  /** Kills a running container externally, like `docker kill`. */
  crash(id: string, exitCode = 137, oomKilled = false): void {
    this.#exit(id, exitCode, exitCode > 128 ? exitCode - 128 : undefined, oomKilled);
  }

  /** Kills a sandbox externally. */
  crashSandbox(id: string): void {
    const sandbox = this.#sandboxes.get(id);
    if (!sandbox?.state.running) return;
    sandbox.state = { ...sandbox.state, running: false };
    for (const watcher of this.#watchers) watcher({ kind: 'sandbox-exited', id, pod: sandbox.spec.pod });
  }

  /** Simulates a reboot: all sandboxes and containers stop but still exist. */
  reboot(): void {
    for (const id of this.#containers.keys()) this.#exit(id, 255);
    for (const sandbox of this.#sandboxes.values()) sandbox.state = { ...sandbox.state, running: false };
  }

  #assertReachable(): void {
    if (this.#down) throw new RuntimeError('unavailable', 'container runtime is down');
  }

  #container(id: string): SimulatedContainer {
    const container = this.#containers.get(id);
    if (!container) throw new RuntimeError('not-found', `container ${id} not found`);
    return container;
  }

  #running(id: string): SimulatedContainer {
    const container = this.#container(id);
    if (container.state.state !== 'running') throw new RuntimeError('invalid', `container ${id} is not running`);
    return container;
  }

  #waitForExit(container: SimulatedContainer): Promise<void> {
    if (container.state.state !== 'running') return Promise.resolve();
    return new Promise((resolve) => container.exitListeners.push(resolve));
  }

  #healthy(sandboxId: string): boolean {
    let running = 0;
    for (const id of this.#sandboxes.get(sandboxId)?.containers ?? []) {
      const container = this.#containers.get(id);
      if (container?.state.state !== 'running') continue;
      if (container.behaviour.neverReady) return false;
      running++;
    }
    return running > 0;
  }

  #exit(id: string, exitCode: number, signal?: number, oomKilled?: boolean): void {
    const container = this.#containers.get(id);
    if (container?.state.state !== 'running') return;
    container.timer?.cancel();
    const finishedAtMs = this.options.clock.now();
    const extra = { ...(signal ? { signal } : {}), ...(oomKilled ? { oomKilled } : {}) };
    container.state = { ...container.state, state: 'exited', exitCode, finishedAtMs, ...extra };
    for (const end of container.exitListeners.splice(0)) end();
    this.#emit('exited', container.state);
  }

  #remove(id: string): void {
    const container = this.#containers.get(id);
    if (!container) return;
    this.#containers.delete(id);
    this.#byIdentity.delete(identityOf(container.spec));
    this.#sandboxes.get(container.sandboxId)?.containers.delete(id);
    this.#emit('removed', container.state);
  }

  #emit(kind: RuntimeEvent['kind'], state: ContainerState): void {
    for (const watcher of this.#watchers) watcher({ kind, id: state.id, pod: state.pod });
  }

  /** Returns 64 hexadecimal digits, like Docker's IDs: a serial number followed by the machine's ID. */
  #newId(): string {
    this.#serial++;
    return this.#serial.toString(16).padStart(8, '0') + this.#machineId;
  }
}

/** The user of distroless images. */
const NON_ROOT_USER = '65532';
const NEWEST_LINE: LogOptions = { follow: false, previous: false, timestamps: false, tailLines: 1 };
const identityOf = (spec: ContainerSpec): string => `${spec.pod.uid}/${spec.name}/${spec.attempt}`;
const lastPartOf = (reference: string): string => reference.split('/').at(-1) ?? '';
const isMissing = (reference: string): boolean => lastPartOf(reference).startsWith('missing');
