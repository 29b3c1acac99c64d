/**
 * Checks Jobs and CronJobs against their whole stored history. If the store loses part of that history, the rest is
 * checked again.
 */
import type { KubeObject } from '../../schemas/meta/object.js';
import { CronAudit } from './cron-audit.js';
import { JobAudit } from './job-audit.js';
import type { World } from '../../simulator/world/world.js';

interface Seen {
  readonly type: string;
  readonly object: KubeObject;
  readonly isGone: boolean;
  readonly nowMs: number;
}

const TYPES = ['pods', 'jobs.batch', 'cronjobs.batch', 'namespaces'];

export class BatchAudit {
  /** Jobs that users have deleted. */
  readonly #deleted = new Set<string>();
  #seen: Seen[] = [];
  #jobs = this.#newJobs();
  #cronJobs = this.#newCronJobs();

  constructor(private readonly world: World) {}

  #newJobs(): JobAudit {
    return new JobAudit((...why) => this.world.broken(...why));
  }

  #newCronJobs(): CronAudit {
    return new CronAudit((...why) => this.world.broken(...why), this.#deleted);
  }

  /** Records that a user is about to delete the object with this uid. */
  deletes(uid: string): void {
    this.#deleted.add(uid);
  }

  /** If `isGone`, `object` is the last state before the deletion. */
  committed(type: string, object: KubeObject, isGone: boolean): void {
    if (!TYPES.includes(type)) return;
    const seen = { type, object, isGone, nowMs: this.world.nowMs };
    this.#seen.push(seen);
    this.#judge(seen);
  }

  #judge({ type, object, isGone, nowMs }: Seen): void {
    this.#jobs.committed(type, object, isGone, nowMs);
    this.#cronJobs.committed(type, object, isGone, nowMs);
  }

  restored(exists: (type: string, resourceVersion: string) => boolean): void {
    this.#jobs = this.#newJobs();
    this.#cronJobs = this.#newCronJobs();
    for (const seen of this.#seen) if (exists(seen.type, seen.object.metadata.resourceVersion)) this.#judge(seen);
  }

  /** `wellSinceMs` is when the last fault cleared. */
  judgeMissing(wellSinceMs: number): void {
    this.#cronJobs.judgeMissing(this.world.nowMs, wellSinceMs);
  }
}
