/** Manages sandboxes: one pause container per pod that holds its network, IPC and optionally its PID namespace. */
import { existsSync } from 'node:fs';
import type { ContainerInspectInfo } from 'dockerode';
import type { RootWork } from '../../root-work/root-tasks.js';
import { type PortMapping, RuntimeError, type Sandbox, type SandboxSpec } from '../container-runtime.js';
import type { HostPorts } from '../host-ports.js';
import type { PodInterfaces } from '../pod-interfaces.js';
import type { SandboxNamespaces } from './container-options.js';
import { requestCreate } from './create-request.js';
import { type Engine, isNotRunning, messageOf } from './engine.js';
import { type Labels, labels, type Owner, podOf } from '../identity.js';
import { sandboxNameOf } from './names.js';
import { DEFAULT_NETWORK, ensureNetwork } from './network.js';
import { lowestOomScoreAdj } from './oom-score.js';
import { ensurePauseImage, PAUSE_IMAGE } from './pause-image.js';
import { needsCgroupRemoval } from '../../cgroups/pod-cgroup.js';
import { removeForcibly } from './remove.js';
import { sandboxOptions } from './sandbox-options.js';
import { levelOf } from './selinux.js';

const NAMESPACES_MAX = 2_000;

function sandboxOf(found: ContainerInspectInfo): Sandbox {
  const known: Labels = found.Config.Labels;
  const networks = Object.values(found.NetworkSettings.Networks);
  const own = [known[labels.address], known[labels.secondAddress]];
  const ofDocker = networks.flatMap(({ IPAddress, GlobalIPv6Address }) => [IPAddress, GlobalIPv6Address]);
  return {
    id: found.Id,
    pod: podOf(known),
    attempt: Number(known[labels.attempt] ?? 0),
    running: found.State.Running,
    ips: (own[0] ? own : ofDocker).flatMap((ip) => ip || []),
    createdAtMs: Date.parse(found.Created),
    ...(known[labels.runtimeHandler] ? { runtimeHandler: known[labels.runtimeHandler] } : {}),
    labels: known,
  };
}

function namespacesOf(found: ContainerInspectInfo): SandboxNamespaces {
  const { NetworkMode, PidMode, IpcMode } = found.HostConfig;
  return {
    id: found.Id,
    pid: found.State.Pid,
    hostNetwork: /^(host$|container:)/.test(NetworkMode ?? ''),
    hostPID: PidMode === 'host',
    hostIPC: IpcMode === 'host',
    sharedPid: found.Config.Labels[labels.sharedPid] === 'true',
    runtimeHandler: found.Config.Labels[labels.runtimeHandler],
    seLinuxLevel: levelOf(found.ProcessLabel),
  };
}

/**
 * Whether Docker must set up the network. Alternative low-level runtimes read the network configuration only at
 * startup.
 */
const needsDocker = ({ hostNetwork, runtimeHandler }: SandboxSpec) => hostNetwork || runtimeHandler !== undefined;

/** Returns the host ports that the agent manages, or undefined if there are none or Docker has published them. */
function portsOf({ labels: known }: Sandbox): readonly PortMapping[] | undefined {
  const text = known[labels.ports];
  return text === undefined ? undefined : JSON.parse(text);
}

function startFailed(error: unknown): never {
  throw new RuntimeError('start-failed', messageOf(error));
}

/** The kernel supports IPv6. Pods then get their own `::1` even if the host has disabled IPv6 for itself. */
const hasIpv6 = existsSync('/proc/sys/net/ipv6/conf');

export class DockerSandboxes {
  private oomScoreMin: Promise<number> | undefined;
  private ready: Promise<void> | undefined;
  private readonly known = new Map<string, SandboxNamespaces>();

  constructor(
    private readonly engine: Engine,
    private readonly owner: Owner,
    private readonly asRoot: RootWork,
    private readonly network = DEFAULT_NETWORK,
    private readonly interfaces?: PodInterfaces,
    private readonly hostPorts?: HostPorts,
    private readonly hostNetwork?: string,
  ) {}

  async create(spec: SandboxSpec, isWanted = () => true): Promise<Sandbox> {
    // Docker remaps users for all containers or for none.
    if (spec.ownUsers)
      throw new RuntimeError('invalid', "can't set `spec.hostUsers: false`, runtime does not support user namespaces");
    await this.prepare();
    if (spec.runtimeHandler !== undefined) await this.checkHandler(spec.runtimeHandler);
    const id = await this.createOnce(spec, isWanted);
    const before = id.existed ? await this.inspect(id.id) : undefined;
    // A sandbox that has exited stays exited; the agent then requests the next attempt.
    if (before && before.State.Status !== 'created') return this.activate(await this.connect(before, 'rejoin'));
    await this.start(id.id);
    const found = await this.inspect(id.id);
    if (!found) throw new RuntimeError('not-found', `sandbox ${id.id} no longer exists`);
    return this.activate(await this.connect(found, 'join'));
  }

  /**
   * Waits for the sandbox's network policies and host ports, which a host-network sandbox does not have. On failure the
   * sandbox stays, and the next attempt finds it.
   */
  private async activate(sandbox: Sandbox): Promise<Sandbox> {
    if (!sandbox.running || sandbox.ips.length === 0) return sandbox;
    await this.interfaces?.waitForPolicies?.(sandbox.pod.uid);
    if (portsOf(sandbox)) await this.hostPorts?.apply().catch(startFailed);
    return sandbox;
  }

  /** Adopts an existing sandbox. The previous agent may have exited before connecting it to the network. */
  async adopt(id: string): Promise<Sandbox | undefined> {
    const found = await this.inspect(id);
    return found && this.connect(found, 'rejoin');
  }

  /**
   * Connects a sandbox whose address the agent assigned. A sandbox that cannot be connected is useless and is removed.
   */
  private async connect(found: ContainerInspectInfo, action: 'join' | 'rejoin'): Promise<Sandbox> {
    const address = (found.Config.Labels as Labels)[labels.address];
    const sandbox = this.remember(found);
    if (!this.interfaces || address === undefined || !found.State.Running) return sandbox;
    const isRunning = async () => (await this.inspect(found.Id))?.State.Running === true;
    try {
      await this.interfaces[action](found.State.Pid, address, isRunning);
    } catch (error) {
      await this.remove(found.Id).catch(() => {});
      return startFailed(error);
    }
    const ports = portsOf(sandbox);
    if (ports) this.hostPorts?.open(found.Id, { addresses: sandbox.ips, ports });
    return sandbox;
  }

  /**
   * Checks that Docker has the runtime. The pause container itself uses the default one: it only holds the network and
   * needs no isolation.
   */
  private async checkHandler(handler: string): Promise<void> {
    const { Runtimes = {} } = (await this.engine.call((docker) => docker.info())) as { Runtimes?: object };
    if (!Object.hasOwn(Runtimes, handler))
      throw new RuntimeError('invalid', `no runtime for "${handler}" is configured`);
  }

  async find(id: string): Promise<Sandbox | undefined> {
    const found = await this.inspect(id);
    return found && this.remember(found);
  }

  /** Returns the namespaces that the sandbox's containers join. Throws `not-found`. */
  async namespaces(id: string): Promise<SandboxNamespaces> {
    const known = this.known.get(id);
    if (known) return known;
    const found = await this.inspect(id);
    if (!found) throw new RuntimeError('not-found', `sandbox ${id} no longer exists`);
    this.remember(found);
    return namespacesOf(found);
  }

  /** Does nothing for a sandbox on one of Docker's own networks. */
  async redirectLoopbackDns(id: string, server: string): Promise<void> {
    const found = await this.inspect(id);
    const address = (found?.Config.Labels as Labels | undefined)?.[labels.address];
    if (!found?.State.Running || address === undefined) return;
    await this.interfaces?.redirectLoopbackDns?.(found.State.Pid, address, server).catch(startFailed);
  }

  /** Returns the sandbox's host PID and addresses, for port-forward. Throws `not-found`. */
  async target(id: string): Promise<{ pid: number; hostNetwork: boolean; ips: readonly string[] }> {
    const found = await this.inspect(id);
    if (!found?.State.Running) throw new RuntimeError('not-found', `sandbox ${id} is not running`);
    return { pid: found.State.Pid, hostNetwork: namespacesOf(found).hostNetwork, ips: sandboxOf(found).ips };
  }

  /**
   * Kills the pause process immediately, since it has no state, and releases the address, since a terminated pod may
   * stay for months.
   */
  async stop(id: string): Promise<void> {
    await this.closePorts(id);
    await this.engine
      .find((docker) => docker.getContainer(id).kill())
      .catch((error: unknown) => {
        if (!isNotRunning(error)) throw error;
      });
    this.interfaces?.release(id);
  }

  /**
   * Closes host ports before the interface is removed, because clients would otherwise hang. A failure is retried at
   * the next listing.
   */
  private async closePorts(id: string): Promise<void> {
    if (this.hostPorts?.close(id)) await this.hostPorts.apply().catch(() => {});
  }

  async remove(id: string): Promise<void> {
    const found = await this.inspect(id);
    await this.closePorts(id);
    await removeForcibly(this.engine, id);
    this.interfaces?.release(id);
    this.known.delete(id);
    const parent = found?.HostConfig.CgroupParent;
    if (needsCgroupRemoval(parent)) await this.asRoot({ kind: 'cgroup', parent }).catch(() => {});
  }

  /** The lowest oom_score_adj that Docker can set on this machine. */
  oomScoreAdjMin(): Promise<number> {
    this.oomScoreMin ??= lowestOomScoreAdj();
    return this.oomScoreMin;
  }

  private inspect(id: string): Promise<ContainerInspectInfo | undefined> {
    return this.engine.find((docker) => docker.getContainer(id).inspect());
  }

  private remember(found: ContainerInspectInfo): Sandbox {
    if (this.known.size >= NAMESPACES_MAX) this.known.clear();
    this.known.set(found.Id, namespacesOf(found));
    const sandbox = sandboxOf(found);
    if (found.State.Status === 'exited') this.hostPorts?.close(found.Id);
    // A sandbox that exited by itself keeps its address until it is stopped, since its containers may still be running.
    if (sandbox.running || found.State.Status === 'created') this.hold(sandbox);
    return sandbox;
  }

  /** Reserves the sandbox's addresses and applies its pod's network policies to them, until it is stopped. */
  hold({ id, ips, pod }: Sandbox): void {
    if (ips[0] === undefined) return;
    this.interfaces?.hold(id, ips[0]);
    this.interfaces?.guard?.(id, ips, pod.uid);
  }

  private async createOnce(spec: SandboxSpec, isWanted: () => boolean): Promise<{ id: string; existed: boolean }> {
    const oomScoreAdjMin = await this.oomScoreAdjMin();
    const address = needsDocker(spec) ? undefined : await this.takeAddress(spec).catch(startFailed);
    const secondAddress = address && this.interfaces?.pairOf?.(address);
    const given = { address, secondAddress, hasIpv6, hostNetwork: this.hostNetwork };
    const surroundings = { image: PAUSE_IMAGE, network: this.network, oomScoreAdjMin, ...given };
    try {
      const options = sandboxOptions(spec, this.owner, surroundings);
      if (address !== undefined) await this.hostPorts?.assertFree(spec.ports).catch(startFailed);
      const made = await this.engine.runLimited((docker) => {
        if (!isWanted())
          throw new RuntimeError('unwanted', `pod ${spec.pod.name} was terminated while its sandbox was queued`);
        return requestCreate(docker, options);
      });
      // Ensures that the address is released even if the start fails.
      if (address !== undefined) this.interfaces?.hold(made.id, address);
      return { id: made.id, existed: false };
    } catch (error) {
      if (address !== undefined) this.interfaces?.releaseAddress(address);
      // The pause image was pruned. The next attempt rebuilds it.
      if ((error as RuntimeError).kind === 'not-found') this.ready = undefined;
      const existing = await this.engine.find((docker) => docker.getContainer(sandboxNameOf(spec)).inspect());
      if (!existing) throw error;
      return { id: existing.Id, existed: true };
    }
  }

  private async takeAddress({ pod }: SandboxSpec): Promise<string | undefined> {
    return this.interfaces?.allocate(pod.uid);
  }

  private async start(id: string): Promise<void> {
    try {
      await this.engine.urgent((docker) => docker.getContainer(id).start(), 'start-failed');
    } catch (error) {
      // For example, its host port is taken. A leftover container would be found by name and never run.
      if ((error as RuntimeError).kind === 'start-failed') await this.remove(id).catch(() => {});
      throw error;
    }
  }

  /** Creates the pause image and the network. Idempotent. Throws RuntimeError. */
  prepare(): Promise<void> {
    this.ready ??= Promise.all([ensurePauseImage(this.engine), ensureNetwork(this.engine, this.network, this.owner)])
      .then(() => {})
      .catch((error: unknown) => {
        this.ready = undefined;
        throw error;
      });
    return this.ready;
  }
}
