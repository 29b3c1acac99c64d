/** Checks the disconnection policies against the durable commits and the containers that really run. */
import type { RuntimeEvent } from '../../../node-agent/containers/container-runtime.js';
import type { Pod } from '../../../schemas/meta/object.js';
import type { DisconnectionPolicy } from '../../../schemas/sites/site.js';
import type { Cluster } from '../cluster.js';
import { isFinishedPod } from '../pod-room.js';

interface Run {
  readonly uid: string;
  endedMs: number;
}

interface GivenUp {
  readonly pod: Pod;
  readonly atMs: number;
}

/** How long a replacement may be unscheduled, which covers a restart of the control plane. */
const SCHEDULED_WITHIN_MS = 30_000;

export class SiteAudit {
  /** The earliest time at which Replace may evict a pod. */
  evictableMs = Number.POSITIVE_INFINITY;
  /** By machine and container ID. */
  readonly #runs = new Map<string, Run>();
  /** The site's pods that are terminating, finished or deleted, so that their controllers replace them. By UID. */
  readonly #givenUp = new Map<string, GivenUp>();
  #commits = 0;

  constructor(
    private readonly cluster: Cluster,
    private readonly policy: DisconnectionPolicy,
    private readonly count: (what: string) => void,
  ) {}

  seen(machine: string, { kind, id, pod }: RuntimeEvent): void {
    const run = this.#runs.get(`${machine}/${id}`);
    if (kind === 'started') this.#runs.set(`${machine}/${id}`, { uid: pod.uid, endedMs: Number.POSITIVE_INFINITY });
    if (kind === 'exited' && run) run.endedMs = this.cluster.world.elapsedMs;
  }

  /** The number of pods with a running container. */
  get running(): number {
    const runs = [...this.#runs.values()].filter(({ endedMs }) => endedMs === Number.POSITIVE_INFINITY);
    return new Set(runs.map(({ uid }) => uid)).size;
  }

  check(): void {
    const { auditor, world } = this.cluster;
    const commits = auditor.history.commits('pods');
    for (const { object, log, atMs } of commits.slice(this.#commits)) {
      const pod = object as Pod | undefined;
      if (!pod?.spec.nodeName?.startsWith('site-') || this.#givenUp.has(pod.metadata.uid)) continue;
      if (log.kind === 'delete' || pod.metadata.deletionTimestamp || isFinishedPod(pod)) this.#giveUp({ pod, atMs });
    }
    this.#commits = commits.length;
    if (this.policy === 'Replace') this.#checkScheduled();
    if (this.policy !== 'Stop') return;
    for (const { uid, endedMs } of this.#runs.values()) {
      const { pod, atMs = endedMs } = this.#givenUp.get(uid) ?? {};
      if (endedMs > atMs)
        world.broken(
          'under Stop, a pod and its replacement never run at once',
          `${pod!.metadata.name} ran after ${atMs}`,
        );
    }
  }

  #giveUp({ pod, atMs }: GivenUp): void {
    const { world } = this.cluster;
    const { name, uid, labels } = pod.metadata;
    this.#givenUp.set(uid, { pod, atMs });
    if (this.policy === 'Keep') return world.broken('under Keep, silence evicts nothing', name);
    if (this.policy === 'Stop') return this.count(pod.status?.reason ? 'pod stopped' : 'silent pod replaced');
    this.count('pod evicted');
    if (labels?.['app'] !== 'web') world.broken('under Replace, nothing is evicted without another node', name);
    if (atMs < this.evictableMs) world.broken('under Replace, nothing is evicted before the delay', name);
  }

  #checkScheduled(): void {
    const { auditor, world } = this.cluster;
    for (const [key, { object, atMs }] of auditor.history.current('pods'))
      if (!(object as Pod).spec.nodeName && world.elapsedMs - atMs > SCHEDULED_WITHIN_MS)
        world.broken('under Replace, nothing is evicted without another node', `${key} is not scheduled`);
  }
}
