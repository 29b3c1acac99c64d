/**
 * Ends the pods of a machine whose agent has stopped, as the kubelet's graceful node shutdown does: critical pods after all others, each with its preStop hooks and its sidecars
 * last, in a bounded time. Their status stays as it was, since they are to run again.
 */
import { sleep } from '../../runtime/process/clock.js';
import type { Pod } from '../../schemas/meta/object.js';
import type { ContainerState } from '../containers/container-runtime.js';
import { agentLimits } from '../agent-limits.js';
import { ContainerKiller, type KillerServices } from '../pod/container-killer.js';
import { graceSecondsOf } from '../pod/pod-facts.js';
import { nextToStop } from '../pod/pod-plan.js';

interface RunningPod {
  readonly pod: Pod;
  readonly podIP: string;
  readonly containers: ReadonlyMap<string, { readonly current: ContainerState }>;
}

/** What a pod may take at most, whatever grace it asks for; by its priority, as the kubelet's shutdownGracePeriodByPodPriority. */
const GROUPS = [
  { fromPriority: Number.NEGATIVE_INFINITY, graceSecondsMax: 20 },
  { fromPriority: 2_000_000_000, graceSecondsMax: 10 },
];

export class NodeShutdown {
  readonly #killer: ContainerKiller;
  readonly #groups: { readonly pods: readonly RunningPod[]; readonly graceSeconds: number }[];
  readonly #left = new Set<RunningPod>();

  private constructor(
    private readonly services: KillerServices,
    running: readonly RunningPod[],
  ) {
    this.#killer = new ContainerKiller(services);
    this.#left = new Set(running);
    const groupOf = ({ pod }: RunningPod) =>
      GROUPS.findLast(({ fromPriority }) => (pod.spec.priority ?? 0) >= fromPriority);
    this.#groups = GROUPS.map((group) => {
      const pods = running.filter((one) => groupOf(one) === group);
      const longest = Math.max(0, ...pods.map(({ pod }) => graceSecondsOf(pod)));
      return { pods, graceSeconds: Math.min(longest, group.graceSecondsMax) };
    }).filter(({ pods }) => pods.length > 0);
  }

  /** `known`: as the agent was last told of them. Of others that run here, nothing but their containers is known. Throws RuntimeError. */
  static async of(services: KillerServices, known: readonly Pod[]): Promise<NodeShutdown> {
    const { sandboxes, containers } = await services.runtime.list();
    const byUid = Map.groupBy(
      containers.filter(({ state }) => state === 'running'),
      ({ pod }) => pod.uid,
    );
    const running = [...byUid].map(([uid, states]) => ({
      pod: known.find(({ metadata }) => metadata.uid === uid) ?? unknownPod(states[0]!),
      podIP: sandboxes.find((one) => one.pod.uid === uid && one.running)?.ips[0] ?? '127.0.0.1',
      containers: new Map(states.map((current) => [current.name, { current }])),
    }));
    return new NodeShutdown(services, running);
  }

  /** `namespace/name` of the pods that still run. */
  get left(): readonly string[] {
    return [...this.#left].map(({ pod: { metadata } }) => `${metadata.namespace}/${metadata.name}`);
  }

  /** What `run` takes at most. */
  get secondsMax(): number {
    return this.#groups.reduce((sum, { graceSeconds }) => sum + graceSeconds + agentLimits.graceSecondsMin, 0);
  }

  /** Never rejects; what doesn't end in time runs on. */
  async run(): Promise<void> {
    const { clock } = this.services;
    for (const { pods, graceSeconds } of this.#groups) {
      const late = new AbortController();
      const ended = Promise.all(pods.map((pod) => this.#end(pod, Math.min(graceSecondsOf(pod.pod), graceSeconds))));
      const limit = sleep(clock, (graceSeconds + agentLimits.graceSecondsMin) * 1_000, late.signal);
      await Promise.race([ended, limit]);
      late.abort();
      limit.catch(() => undefined);
    }
  }

  async #end(running: RunningPod, graceSeconds: number): Promise<void> {
    const { pod, podIP } = running;
    const end = this.services.clock.monotonic() + graceSeconds * 1_000;
    const containers = new Map(running.containers);
    try {
      for (;;) {
        const next = nextToStop(pod, { containers }, false);
        if (next.length === 0) break;
        await Promise.all(
          next.map((state) =>
            this.#killer.kill(pod, {
              state,
              podIP,
              message: `Stopping container ${state.name}`,
              deadlineMs: () => end,
            }),
          ),
        );
        for (const { name } of next) containers.delete(name);
      }
      this.#left.delete(running);
    } catch (error) {
      this.services.logger.warn(
        { pod: pod.metadata.name, error: (error as Error).message },
        'a pod could not be ended',
      );
    }
  }
}

/** One that nobody wants any more. It gets what `docker stop` gives. */
function unknownPod({ pod: { namespace, name, uid } }: ContainerState): Pod {
  const metadata = { namespace, name, uid, resourceVersion: '', creationTimestamp: '' };
  return { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [], terminationGracePeriodSeconds: 10 } };
}
