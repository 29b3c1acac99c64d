/** Holds what the container runtime reports about the machine, and the node status that was last sent. */
import type { Clock } from '../../runtime/process/clock.js';
import { type Amounts, amountsOf } from '../../schemas/kinds/pod/pod-requests.js';
import type { Node } from '../../schemas/meta/object.js';
import type { ContainerRuntime, RuntimeInfo, UnenforcedLimit } from '../containers/container-runtime.js';
import { allocatableOf, nodeObject, type NodeOptions, nodeStatus, sameStatus } from './node-status.js';
import type { MachineFacts } from '../pod/pod-services.js';
import { type ConditionTuple, type Pressure, pressureEvents } from './pressure.js';

type NodeStatus = NonNullable<Node['status']>;

/** The kubelet's message for an unresponsive runtime. */
export const RUNTIME_DOWN = 'container runtime is down';

const AHEAD_OF_STORE =
  "the node has followed another copy of the control plane, and ignores this one's pods: " +
  "run `troupe join` on it again, or restart the control plane's store";

/**
 * How long runtime info is reused. The first status immediately follows the first query, and the engine is slow to
 * count its objects.
 */
const INFO_TTL_MS = 1_000;

const CHECK_INTERVAL_MS = 5_000;

const readiness = (status: NodeStatus | undefined) => status?.conditions?.find(({ type }) => type === 'Ready')?.status;

export class Machine implements MachineFacts {
  #info: RuntimeInfo | undefined;
  #amounts: Amounts | undefined;
  #connected = false;
  #down: string | undefined = RUNTIME_DOWN;
  #refreshedMs = Number.NEGATIVE_INFINITY;
  #sent: NodeStatus | undefined;
  #sentMs = 0;
  #unsent = false;
  #isChecking = false;
  /** The resource pressures that are active or were active recently. */
  pressures: readonly Pressure[] = [];
  /** The node is terminating its pods and admits no new ones. */
  isShuttingDown = false;
  /** The agent has seen a later store generation than the control plane has, so it ignores all pod messages. */
  isAheadOfStore = false;
  isInSite = false;
  canHeal = false;
  /** About the node's neighbors and its site's address. */
  siteConditions: readonly ConditionTuple[] | undefined;
  /** Set while the runtime is down and some pods are not known to run. */
  hasLostContainers: ((addresses: readonly string[]) => boolean) | undefined;
  /** Called whenever the runtime fails to answer. */
  onRuntimeDown: (() => void) | undefined;

  constructor(
    private readonly runtime: ContainerRuntime,
    private readonly options: NodeOptions,
    private readonly clock: Clock,
  ) {}

  get runtimeName(): string {
    return this.#info?.name ?? 'unknown';
  }

  get hostIPs(): readonly string[] {
    const addresses = this.options.addresses ?? [];
    return addresses.filter(({ type }) => type === 'InternalIP').map(({ address }) => address);
  }

  get memoryBytes(): number {
    return this.#info?.memoryBytes ?? 0;
  }

  get cpuCores(): number {
    return this.#info?.cpuCores ?? 0;
  }

  get cgroupDriver(): RuntimeInfo['cgroupDriver'] {
    return this.#info?.cgroupDriver ?? 'none';
  }

  /** With cgroup v2, the OOM behavior must be configured on each new container's cgroup. */
  get hasUnifiedCgroups(): boolean {
    return this.#info?.cgroupVersion === 2;
  }

  /** A directory on the filesystem that holds images. Undefined if the runtime is on another machine. */
  get imageDirectory(): string | undefined {
    return this.#info?.imageDirectory;
  }

  /** The machine's identifiers, as Prometheus labels. */
  get ids(): Readonly<Record<string, string>> {
    const { bootId = '', machineId = '', systemUuid = machineId } = this.options;
    return { boot_id: bootId, machine_id: machineId, system_uuid: systemUuid };
  }

  get hasAppArmor(): boolean {
    return this.#info?.hasAppArmor ?? false;
  }

  get callsCniPlugins(): boolean {
    return this.#info?.callsCniPlugins ?? false;
  }

  get hasSeLinux(): boolean {
    return this.#info?.hasSeLinux ?? false;
  }

  get unenforcedLimits(): readonly UnenforcedLimit[] {
    return this.#info?.unenforcedLimits ?? [];
  }

  get hasRecursiveReadOnly(): boolean {
    return this.#info?.hasRecursiveReadOnly ?? false;
  }

  get hasSupplementalGroupsPolicy(): boolean {
    return this.#info?.hasSupplementalGroupsPolicy ?? false;
  }

  get unsafeSysctls(): readonly string[] {
    return this.options.unsafeSysctls ?? [];
  }

  get skipsProbeDelays(): boolean {
    return this.options.skipsProbeDelays ?? false;
  }

  get seccompDefault(): boolean {
    return this.options.seccompDefault ?? true;
  }

  get allocatable(): Record<string, string> {
    return allocatableOf(this.#info, this.options);
  }

  get allocatableAmounts(): Amounts {
    return (this.#amounts ??= amountsOf(this.allocatable));
  }

  /** The runtime's containers have been listed, so pods may start. */
  get connected(): boolean {
    return this.#connected;
  }

  get isRuntimeUp(): boolean {
    return this.#down === undefined;
  }

  /** Ranks how well the node serves clients. A working data path counts more than a working ingress proxy. */
  get fitness(): number {
    const { dataPathCondition, ingressProxyCondition } = this.options;
    return 2 * Number(dataPathCondition?.()?.status !== 'False') + Number(ingressProxyCondition?.()?.status === 'True');
  }

  /** Refreshes the runtime info. Throws RuntimeError. */
  async refreshInfo(): Promise<void> {
    this.#info = await this.runtime.info();
    this.#amounts = undefined;
    this.#refreshedMs = this.clock.monotonic();
  }

  setConnected(): void {
    this.#connected = true;
    this.#down = undefined;
    this.#unsent = true;
  }

  /** The node stays NotReady until `setConnected`. */
  setDisconnected(): void {
    this.#connected = false;
    this.setDown();
  }

  setDown(): void {
    this.#down = RUNTIME_DOWN;
    this.onRuntimeDown?.();
  }

  /** Updates `isRuntimeUp` as a heartbeat would, and no more often. Never rejects. */
  async checkRuntime(): Promise<void> {
    if (this.#isChecking || this.clock.monotonic() - this.#refreshedMs < CHECK_INTERVAL_MS) return;
    this.#isChecking = true;
    await this.status();
    this.#isChecking = false;
  }

  /** Returns the current node status. Queries the runtime and reports NotReady if it does not respond. */
  async status(): Promise<NodeStatus> {
    let images: Awaited<ReturnType<ContainerRuntime['listImages']>> = [];
    try {
      if (this.clock.monotonic() - this.#refreshedMs > INFO_TTL_MS) await this.refreshInfo();
      images = await this.runtime.listImages();
      if (this.#connected) this.#down = undefined;
    } catch {
      this.setDown();
    }
    const down = this.#findNotReadyCause();
    const { pressures, isInSite, canHeal, siteConditions } = this;
    const observed = { down, images, pressures, isInSite, canHeal, siteConditions };
    return nodeStatus(this.#info, this.options, observed, this.#sent, this.clock.now());
  }

  #findNotReadyCause(): string | undefined {
    if (this.isShuttingDown) return 'node is shutting down';
    if (this.isAheadOfStore) return AHEAD_OF_STORE;
    return this.#down ?? this.#info?.networkProblem;
  }

  object(name: string, status: NodeStatus): Node {
    return nodeObject(name, this.#info, this.options, status);
  }

  /** Whether this status must be sent to the control plane. An unchanged one is due after `repeatMs`. */
  isDue(status: NodeStatus, repeatMs: number): boolean {
    const old = this.clock.monotonic() - this.#sentMs >= repeatMs;
    return old || this.#unsent || !sameStatus(this.#sent, status);
  }

  /** Records that the control plane has accepted the status, and returns the Events to report for it. */
  markSent(status: NodeStatus): readonly (readonly [reason: string, what: 'start' | 'status'])[] {
    const first = this.#sent === undefined;
    const changed = readiness(status) !== readiness(this.#sent);
    const pressed = pressureEvents(status.conditions, this.#sent?.conditions);
    this.#sent = status;
    this.#unsent = false;
    this.#sentMs = this.clock.monotonic();
    const ready = readiness(status) === 'True' ? 'NodeReady' : 'NodeNotReady';
    const reasons = [...pressed, ...(changed ? [ready] : [])];
    return [
      ...(first ? [['Starting', 'start'] as const] : []),
      ...reasons.map((reason) => [reason, 'status'] as const),
    ];
  }

  /** Forces the next status to be sent, because the last one may not have arrived. */
  setUnsent(): void {
    this.#unsent = true;
  }
}
