/**
 * The last policies that a node received, on disk, so that it can enforce them after a start without the control plane.
 */
import { hash } from 'node:crypto';
import { readFile, rm } from 'node:fs/promises';
import { writeFileAtomic } from '../../../runtime/process/atomic-file.js';
import type { Logger } from '../../../runtime/process/logger.js';
import { memberItem, type PolicyItem, readMember } from '../../../networking/policies/policy-feed.js';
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

/** The checksum rejects a file that was changed but is still valid JSON. */
const serialize = (checkpoint: PolicyCheckpoint): string =>
  JSON.stringify({ sha256: checksum(checkpoint), checkpoint });

const checksum = (checkpoint: PolicyCheckpoint): string => hash('sha256', JSON.stringify(checkpoint));

export class PolicyCheckpointFile {
  #written: string | undefined;

  constructor(
    private readonly file: string,
    private readonly logger: Logger,
  ) {}

  async load(): Promise<LoadedCheckpoint> {
    const { file, logger } = this;
    try {
      const { sha256, checkpoint }: { sha256: string; checkpoint: PolicyCheckpoint } = JSON.parse(
        await readFile(file, 'utf8'),
      );
      if (sha256 !== checksum(checkpoint)) throw new Error('checksum mismatch');
      return checkpoint;
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      if (code === 'ENOENT') return 'missing';
      logger.warn(
        { file, error: message },
        'failed to read the saved network policies; new pods wait until the control plane sends them',
      );
      return 'damaged';
    }
  }

  /** One call at a time. Never rejects: if the write fails, the outdated checkpoint is deleted. */
  async save(checkpoint: PolicyCheckpoint): Promise<void> {
    const { file, logger } = this;
    const text = serialize(checkpoint);
    if (text === this.#written) return;
    this.#written = undefined;
    try {
      await writeFileAtomic(file, text, 0o600);
      this.#written = text;
    } catch (error) {
      logger.warn({ file, error: (error as Error).message }, 'cannot save the network policies');
      await rm(file, { force: true }).catch(() => {});
    }
  }
}

/**
 * The checkpoint's items for the addresses that pods have now. Peers are listed by address, and a recreated pod gets
 * another one, so local peers are translated. Peers on other nodes cannot be verified, and are dropped unless
 * `keepRemotePeers` is set.
 */
export function restoreItems(
  checkpoint: PolicyCheckpoint,
  held: readonly HeldAddress[],
  keepRemotePeers: boolean,
): ReadonlyMap<string, PolicyItem> {
  const formerOwners = new Map(checkpoint.held.map(({ address, uid }) => [address, uid]));
  const byPod = Map.groupBy(held, ({ uid }) => uid);
  const local = new Set(held.map(({ address }) => address));
  const translate = (address: string): readonly string[] => {
    const uid = formerOwners.get(address);
    if (uid === undefined) return keepRemotePeers && !local.has(address) ? [address] : [];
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
