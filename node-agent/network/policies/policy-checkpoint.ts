/**
 * The last policies that a node received, on disk, so that it can enforce them after a start without the control plane.
 */
import { rm } from 'node:fs/promises';
import { writeFileAtomic } from '../../../runtime/process/atomic-file.js';
import type { Logger } from '../../../runtime/process/logger.js';
import { memberItem, type PolicyItem, readMember } from '../../../networking/policies/policy-feed.js';
import { type ReportDamage, readCheckpoint, serializeCheckpoint } from '../../offline/checkpoint-file.js';
import { digitOf } from '../services/rule-families.js';
import type { HeldAddress } from './policy-rules.js';

export interface PolicyCheckpoint {
  /** The node's policy feed. Empty if the cluster had no policies. */
  readonly items: readonly (readonly [key: string, item: PolicyItem])[];
  /** The addresses of the node's pods at that time. */
  readonly held: readonly HeldAddress[];
}

/** `missing` on the first start, and after a version that wrote no checkpoint. */
export type LoadedCheckpoint = PolicyCheckpoint | 'missing' | 'damaged';

export class PolicyCheckpointFile {
  #written: string | undefined;

  constructor(
    private readonly file: string,
    private readonly logger: Logger,
    private readonly reportDamage: ReportDamage,
  ) {}

  async load(): Promise<LoadedCheckpoint> {
    const loaded = await readCheckpoint<PolicyCheckpoint>(this.file, this.reportDamage);
    return typeof loaded === 'string' ? loaded : loaded.checkpoint;
  }

  /** One call at a time. Never rejects: if the write fails, the outdated checkpoint is deleted. */
  async save(checkpoint: PolicyCheckpoint): Promise<void> {
    const { file, logger } = this;
    const { text, sha256 } = serializeCheckpoint(checkpoint);
    if (sha256 === this.#written) return;
    this.#written = undefined;
    try {
      await writeFileAtomic(file, text, 0o600);
      this.#written = sha256;
    } catch (error) {
      logger.warn({ file, error: (error as Error).message }, 'cannot save the network policies');
      await rm(file, { force: true }).catch(() => {});
    }
  }
}

/**
 * The checkpoint's items for the addresses that pods have now. Peers are listed by address. A local peer counts only
 * while its pod has a sandbox, and follows that pod's address. A peer on another node cannot be verified, and is dropped
 * unless `keepsRemotePeer` accepts its address.
 */
export function restoreItems(
  checkpoint: PolicyCheckpoint,
  held: readonly HeldAddress[],
  keepsRemotePeer: (address: string) => boolean,
): ReadonlyMap<string, PolicyItem> {
  const formerOwners = new Map(checkpoint.held.map(({ address, uid }) => [address, uid]));
  const byPod = Map.groupBy(held, ({ uid }) => uid);
  const local = new Set(held.map(({ address }) => address));
  const translate = (address: string): readonly string[] => {
    const uid = formerOwners.get(address);
    if (uid === undefined) return !local.has(address) && keepsRemotePeer(address) ? [address] : [];
    return (byPod.get(uid) ?? []).map((now) => now.address).filter((now) => digitOf(now) === digitOf(address));
  };
  return new Map(
    checkpoint.items.flatMap(([key, item]) => {
      const member = readMember(key);
      if (!member) return [[key, item] as const];
      const [address = '', ...port] = member.element.split(' ');
      return translate(address).map((now) => [memberItem(member.set, [now, ...port].join(' ')), item] as const);
    }),
  );
}
