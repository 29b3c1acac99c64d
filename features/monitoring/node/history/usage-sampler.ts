/** Turns the counters of the machine and its containers into one point each per sample. */
import type { Clock } from '../../../../runtime/process/clock.js';
import type { RestartRecord, UsagePoint, UsageRecord } from '../../../../schemas/messages/history.js';
import { parseTime } from '../../../../schemas/meta/time.js';
import type { CounterReader, Counters, NetworkTraffic, UsageReader } from '../../../../node-agent/cgroups/usage.js';
import { type KnownPod, type MachineFacts, runningOf } from '../../../../node-agent/kubelet-api/node-sample.js';
import { namesOfContainers } from '../../../../node-agent/pod/pod-facts.js';

export interface SamplerDependencies<P extends KnownPod> {
  readonly clock: Clock;
  readonly machine: MachineFacts;
  pods(): Iterable<P>;
  namespaceUidOf(pod: P): string | undefined;
}

/** Cumulative: CPU seconds, periods, throttled periods, received and sent bytes. */
type Totals = readonly [number, number, number, number, number];

const ZERO: Totals = [0, 0, 0, 0, 0];
/** The machine's virtual interfaces would count the pods' traffic a second time. */
const VIRTUAL_INTERFACE = /^(lo$|docker|br-|veth|troupe|tp|wg|vxlan|cni)/;

const bytesOf = (network: readonly NetworkTraffic[], direction: 'received' | 'sent'): number =>
  network.reduce((sum, traffic) => sum + (VIRTUAL_INTERFACE.test(traffic.name) ? 0 : traffic[direction].bytes), 0);

const totalsOf = (counters: Counters | undefined, network: readonly NetworkTraffic[] = []): Totals => [
  counters?.cpuSeconds ?? 0,
  counters?.periods ?? 0,
  counters?.throttledPeriods ?? 0,
  bytesOf(network, 'received'),
  bytesOf(network, 'sent'),
];

export class UsageSampler<P extends KnownPod> {
  /** By container, sandbox or '' for the machine. */
  #totals = new Map<string, Totals>();
  /** By pod UID and container name. */
  #attempts = new Map<string, number>();
  #last: { readonly wallMs: number; readonly monotonicMs: number } | undefined;

  constructor(
    private readonly reader: Pick<UsageReader, 'machine'> & CounterReader,
    private readonly deps: SamplerDependencies<P>,
  ) {}

  /** Returns what happened since the previous call, and so nothing the first time. */
  async sample(): Promise<UsageRecord[]> {
    const { clock, machine } = this.deps;
    const [last, before, attempts] = [this.#last, this.#totals, this.#attempts];
    const now = (this.#last = { wallMs: clock.now(), monotonicMs: clock.monotonic() });
    [this.#totals, this.#attempts] = [new Map(), new Map()];
    const seconds = last ? Math.round((now.monotonicMs - last.monotonicMs) / 100) / 10 : 0;
    // Counters of something that started before the previous sample, but was not in it, cover an unknown time.
    const isNew = (startedMs: number) => last !== undefined && startedMs >= last.wallMs - 2_000;
    const increaseOf = (id: string, totals: Totals, startedMs: number): Totals | undefined => {
      this.#totals.set(id, totals);
      const earlier = before.get(id) ?? (isNew(startedMs) ? ZERO : undefined);
      return earlier && (totals.map((total, index) => Math.max(0, total - earlier[index]!)) as unknown as Totals);
    };
    const pointOf = ([cpu, periods, throttled, received, sent]: Totals, memoryBytes: number): UsagePoint => {
      const [micros, kib] = [Math.round(cpu * 1e6), Math.round(memoryBytes / 1_024)];
      return [
        Math.round(now.wallMs / 1_000),
        seconds,
        micros,
        Math.round(micros / seconds),
        kib,
        kib,
        periods,
        throttled,
        received,
        sent,
      ];
    };
    const pods = Array.from(this.deps.pods(), (known) => ({ ...runningOf(known, machine), known }));
    const whole = await this.reader.machine(pods, true);
    const own = increaseOf('', totalsOf({ ...whole.usage, periods: 0, throttledPeriods: 0 }, whole.network), 0);
    const points = own ? [pointOf(own, whole.usage.workingSetBytes)] : [];
    const records: UsageRecord[] = [{ uid: '', namespace: '', pod: '', points, containers: [], restarts: [] }];
    for (const running of pods) {
      const { known, pod, sandboxId } = running;
      const { uid, namespace = '', name, labels, creationTimestamp } = pod.metadata;
      const read =
        running.containers.length > 0 ? await this.reader.counters(running).catch(() => undefined) : undefined;
      const measured = running.containers.flatMap(({ state }, index) => {
        const counters = read?.containers[index];
        const increase = counters && increaseOf(state.id, totalsOf(counters), state.startedAtMs ?? state.createdAtMs);
        return increase ? [{ name: state.name, increase, memoryBytes: counters.workingSetBytes }] : [];
      });
      const isHostNetwork = pod.spec.hostNetwork || undefined;
      const firstMs = Math.min(...running.containers.map(({ state }) => (state.attempt === 0 ? state.createdAtMs : 0)));
      const traffic =
        read?.network.length && !isHostNetwork
          ? increaseOf(sandboxId, totalsOf(undefined, read.network), firstMs)
          : undefined;
      const sum = measured.reduce(
        (all, { increase }) => all.map((total, index) => total + increase[index]!) as unknown as Totals,
        traffic ?? ZERO,
      );
      const restarts = this.#restartsOf(known, attempts, isNew(parseTime(creationTimestamp)));
      if (measured.length + restarts.length === 0) continue;
      records.push({
        uid,
        namespace,
        pod: name,
        namespaceUid: this.deps.namespaceUidOf(known),
        labels,
        isHostNetwork,
        points:
          measured.length > 0
            ? [
                pointOf(
                  sum,
                  measured.reduce((all, { memoryBytes }) => all + memoryBytes, 0),
                ),
              ]
            : [],
        containers: measured.map((container) => ({
          name: container.name,
          points: [pointOf(container.increase, container.memoryBytes)],
        })),
        restarts,
      });
    }
    return seconds > 0 ? records : [];
  }

  #restartsOf(known: KnownPod, before: ReadonlyMap<string, number>, isNewPod: boolean): RestartRecord[] {
    return namesOfContainers(known.pod).flatMap((container) => {
      const key = `${known.pod.metadata.uid}/${container}`;
      const { current, previous } = known.container(container) ?? {};
      const earlier = before.get(key) ?? (isNewPod ? 0 : undefined);
      const attempt = current?.attempt ?? earlier;
      if (attempt !== undefined) this.#attempts.set(key, attempt);
      const count = (attempt ?? 0) - (earlier ?? attempt ?? 0);
      const [timeSeconds, exitCode] = [Math.round(this.deps.clock.now() / 1_000), previous?.exitCode];
      return count > 0
        ? [{ timeSeconds, container, count, exitCode, isOutOfMemory: previous?.oomKilled && exitCode === 137 }]
        : [];
    });
  }
}
