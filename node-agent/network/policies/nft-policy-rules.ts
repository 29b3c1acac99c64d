/** Enforces network policies with nftables, applying changes incrementally. */
import type { Clock } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import type { PolicyItem } from '../../../networking/policies/policy-feed.js';
import { hasTable, runExecutable } from '../executables.js';
import { NftSession } from '../services/nft-session.js';
import { LoadedPolicies } from './loaded-policies.js';
import type { HeldAddress, PolicyRules } from './policy-rules.js';
import { tableText } from './policy-table.js';

/** Longer batches go to a separate `nft -f` process instead of the interactive session. */
const LINE_CHARS_MAX = 32_768;

export class NftPolicyRules implements PolicyRules {
  readonly #loaded: LoadedPolicies;
  readonly #session: NftSession;

  constructor(
    private readonly table: string,
    clock: Clock,
    private readonly logger: Logger,
  ) {
    this.#session = new NftSession(table, clock);
    this.#loaded = new LoadedPolicies(table);
  }

  exist(): Promise<boolean> {
    return hasTable(this.table);
  }

  async load(items: ReadonlyMap<string, PolicyItem>, held: readonly HeldAddress[]): Promise<void> {
    const { table } = this;
    const whole = [`table inet ${table}`, `delete table inet ${table}`, tableText(table)];
    await runExecutable('nft', ['-f', '-'], `${[...whole, ...this.#loaded.all(items, held)].join('\n')}\n`);
  }

  /** If the incremental update fails, reloads the whole table in one transaction. */
  async change(
    items: ReadonlyMap<string, PolicyItem>,
    keys: Iterable<string>,
    held: readonly HeldAddress[],
  ): Promise<void> {
    const commands = this.#loaded.change(items, keys, held);
    try {
      const isLong = commands.reduce((sum, { length }) => sum + length, 0) > LINE_CHARS_MAX;
      await (isLong ? runExecutable('nft', ['-f', '-'], commands.join('\n')) : this.#session.run(commands));
    } catch (error) {
      this.logger.warn({ error: (error as Error).message }, 'reloading all network policy rules');
      await this.load(items, held);
    }
  }

  async clear(): Promise<void> {
    this.#session.close();
    await removePolicies(this.table);
  }

  close(): void {
    this.#session.close();
  }
}

/** Idempotent. */
export async function removePolicies(table: string): Promise<void> {
  // Declare the table first, because deleting a missing table fails.
  await runExecutable('nft', ['-f', '-'], `table inet ${table}\ndelete table inet ${table}\n`);
}
