/** Keeps the pods of host paths from starting until their data is back. The node's agent enforces the holds. */
import { rmSync } from 'node:fs';
import path from 'node:path';
import type { LocalCluster } from '../../cluster/local-cluster.js';
import { type HeldHostPath, holdsFile, isInForce, readHolds } from '../../../../node-agent/volumes/held-host-paths.js';
import { writeFileAtomicSync } from '../../../../runtime/process/atomic-file.js';
import { ensureDirectory } from '../../../../runtime/process/make-directory.js';
import { nameInAdvice } from '../../../../schemas/text/advice-text.js';
import { commandLine } from '../../../../server/process/command-line.js';
import { describeChanged, type SnapshotSource } from './host-path-restorer.js';

export interface Hold extends HeldHostPath {
  /** What a recovery restores there. */
  readonly snapshot?: SnapshotSource | undefined;
  /** The backup has a pod that writes there, so a recovery need not wait until it can ask admission. */
  readonly isAdmitted?: boolean | undefined;
  /** No workload mounts it. */
  readonly isUnused?: boolean | undefined;
  /** The workers that have the data. The hold ends if one of them returns. */
  readonly workers?: readonly string[] | undefined;
}

type Place = Pick<Hold, 'namespace' | 'path'>;

export class Holds {
  readonly #directory: string;

  constructor(private readonly cluster: LocalCluster) {
    this.#directory = path.join(cluster.data, cluster.fleet ? 'node' : '');
  }

  list(): Hold[] {
    return readHolds<Hold>(this.#directory).filter(isInForce);
  }

  /** Durable when it returns. */
  replaceAll(holds: readonly Hold[]): void {
    if (holds.length === 0) return rmSync(holdsFile(this.#directory), { force: true });
    ensureDirectory(this.#directory, 0o700);
    writeFileAtomicSync(holdsFile(this.#directory), JSON.stringify(holds), 0o600);
  }

  put(hold: Hold): void {
    this.replaceAll([...this.#without(hold), hold]);
  }

  release(place: Place): void {
    this.replaceAll(this.#without(place));
  }

  /** For a path that has files with other content and lacks some of the backup's. Only the user can tell which count. */
  putUndecided(hold: Omit<Hold, 'message'>, changed: number): string {
    const [overwrite, asIs] = ['--overwrite', '--as-is'].map((flag) => this.commandFor(hold, flag));
    const message = `${nameInAdvice(hold.path)} was left as it is, because ${describeChanged(changed)}. It lacks others, so its pods stay down. To move its files aside and restore it, run ${overwrite}. To start with them, run ${asIs}.`;
    this.put({ ...hold, message });
    return message;
  }

  /** For an empty path that admission keeps from its pods. If that changes, they must not start without their data. */
  putRefused(hold: Omit<Hold, 'message'>, refusal: string): string {
    const message = `${refusal} To start its pods without its data, run ${this.commandFor(hold, '--as-is')}.`;
    this.put({ ...hold, message });
    return message;
  }

  /** Works in any directory, because the pod's Event shows it too. */
  commandFor({ namespace, path: hostPath }: Place, ...flags: string[]): string {
    const { data, fleet } = this.cluster;
    const cluster = fleet ? ['--fleet', fleet] : ['--data', data];
    return `\`${commandLine('restore', ['-n', namespace, '--host-path', hostPath, ...flags, ...cluster])}\``;
  }

  #without({ namespace, path: hostPath }: Place): Hold[] {
    return this.list().filter((one) => one.namespace !== namespace || one.path !== hostPath);
  }
}
