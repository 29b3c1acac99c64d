/** Reports a file of `--encryption-config` that the last reload has refused. */
import { type ContainmentSources, ofControlPlane } from './containment-reports.js';
import type { Finding } from './finding.js';
import type { Report } from './group-findings.js';
import type { ProblemScope } from './problem-scope.js';

export class KeyFileReports {
  #sinceMs: number | undefined;

  constructor(private readonly store: ContainmentSources['records']) {}

  /** Shown to those who may list all Secrets, because the cause names some. */
  async find(scope: Pick<ProblemScope, 'includes'>, nowMs: number): Promise<Report[]> {
    const error = this.store?.encryptionError?.();
    this.#sinceMs = error === undefined ? undefined : (this.#sinceMs ?? nowMs);
    if (this.#sinceMs === undefined) return [];
    const finding: Finding = {
      reason: 'EncryptionConfigRefused',
      sinceMs: this.#sinceMs,
      cause: `The file of --encryption-config was refused: ${error}.`,
      advice:
        'Correct the file before the cluster stops, because the running processes may have the only copy of a key.',
    };
    return (await scope.includes('secrets', undefined)) ? [ofControlPlane('store', finding, 'troupe doctor')] : [];
  }
}
