/** Reports a Redis store that has Secrets in plain text. */
import { isEncrypted } from '../../../runtime/snapshots/encryption/is-encrypted.js';
import { ServiceUnavailableError } from '../../../schemas/errors.js';
import { ENCRYPTED_FORMAT } from '../../../schemas/release.js';
import { type ContainmentSources, ofControlPlane } from './containment-reports.js';
import type { Finding } from './finding.js';
import type { Report } from './group-findings.js';
import type { ProblemScope } from './problem-scope.js';

/** Troupe cannot generate this key: a user's Redis outlives the processes' disks, and would be unreadable without it. */
const ADD_KEY =
  "give each host and gateway the same store.key, keep a copy of it, and add the cluster's --store flags to the command (see docs/install/manual.md#give-the-processes-a-store-key).";

function adviceFor(format: number): string {
  if (format >= ENCRYPTED_FORMAT) return `To encrypt them, ${ADD_KEY} The key also enables the snapshots of troupe up.`;
  return `Finish the upgrade once you need no rollback. If you run Redis yourself, first ${ADD_KEY}`;
}

export class StoreKeyReports {
  /** A store never gives up its key, so it is not asked again. */
  #isEncrypted = false;
  #sinceMs: number | undefined;

  constructor(private readonly store: ContainmentSources['records']) {}

  /** Shown to those who may list all Secrets. Throws ServiceUnavailableError. */
  async find(scope: Pick<ProblemScope, 'includes'>, nowMs: number): Promise<Report[]> {
    const format = await this.#findPlainFormat().catch(({ message }: Error) => {
      throw new ServiceUnavailableError(message);
    });
    if (format === undefined || !(await scope.includes('secrets', undefined))) return [];
    this.#sinceMs ??= nowMs;
    const finding: Finding = {
      reason: 'SecretsNotEncrypted',
      sinceMs: this.#sinceMs,
      cause: 'The store has adopted no key, so Redis and its files have Secrets in plain text.',
      advice: adviceFor(format),
    };
    return [ofControlPlane('store', finding, 'troupe upgrade finish')];
  }

  /** Undefined if the store is encrypted, or embedded. An embedded store gets its key when it is opened. */
  async #findPlainFormat(): Promise<number | undefined> {
    const { store } = this;
    if (!store?.format) return undefined;
    this.#isEncrypted ||= await isEncrypted(store);
    return this.#isEncrypted ? undefined : store.format();
  }
}
