/**
 * Terminates the pods of a node whose agent has stopped, like the kubelet's graceful node shutdown. Critical pods stop
 * after all others. Each pod runs its preStop hooks and stops its sidecars last, within a time limit. Pod statuses are
 * not changed, because the pods will run again.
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

/** The maximum grace period by pod priority, like the kubelet's shutdownGracePeriodByPodPriority. */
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
      const pods = running.filter((entry) => groupOf(entry) === group);
      const longest = Math.max(0, ...pods.map(({ pod }) => graceSecondsOf(pod)));
      return { pods, graceSeconds: Math.min(longest, group.graceSecondsMax) };
    }).filter(({ pods }) => pods.length > 0);
  }

  /**
   * `known` holds the pods that the agent last received. For other running pods, only their containers are known.
   * Throws RuntimeError.
   */
  static async of(services: KillerServices, known: readonly Pod[]): Promise<NodeShutdown> {
    const { sandboxes, containers } = await services.runtime.list();
    const byUid = Map.groupBy(
      containers.filter(({ state }) => state === 'running'),
      ({ pod }) => pod.uid,
    );
    const running = [...byUid].map(([uid, states]) => ({
      pod: known.find(({ metadata }) => metadata.uid === uid) ?? unknownPod(states[0]!),
      podIP: sandboxes.find((sandbox) => sandbox.pod.uid === uid && sandbox.running)?.ips[0] ?? '127.0.0.1',
      containers: new Map(states.map((current) => [current.name, { current }])),
    }));
    return new NodeShutdown(services, running);
  }

  /** The `namespace/name` of each pod that is still running. */
  get remaining(): readonly string[] {
    return [...this.#left].map(({ pod: { metadata } }) => `${metadata.namespace}/${metadata.name}`);
  }

  /** The maximum duration of `run`. */
  get secondsMax(): number {
    return this.#groups.reduce((sum, { graceSeconds }) => sum + graceSeconds + agentLimits.graceSecondsMin, 0);
  }

  /** Never rejects. Containers that do not stop in time keep running. */
  async run(): Promise<void> {
    const { clock } = this.services;
    for (const { pods, graceSeconds } of this.#groups) {
      const deadline = new AbortController();
      const ended = Promise.all(
        pods.map((pod) => this.#terminate(pod, Math.min(graceSecondsOf(pod.pod), graceSeconds))),
      );
      const limit = sleep(clock, (graceSeconds + agentLimits.graceSecondsMin) * 1_000, deadline.signal);
      await Promise.race([ended, limit]);
      deadline.abort();
      limit.catch(() => undefined);
    }
  }

  async #terminate(running: RunningPod, graceSeconds: number): Promise<void> {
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
        'failed to stop pod for node shutdown',
      );
    }
  }
}

/** A placeholder for an orphaned pod. It gets the same grace period as with `docker stop`. */
function unknownPod({ pod: { namespace, name, uid } }: ContainerState): Pod {
  const metadata = { namespace, name, uid, resourceVersion: '', creationTimestamp: '' };
  return { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [], terminationGracePeriodSeconds: 10 } };
}
