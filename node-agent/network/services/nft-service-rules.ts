/** Implements Service frontends with nftables, applying changes incrementally. */
import { isIPv4 } from 'node:net';
import type { Clock } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import type { Frontend } from '../../../networking/services/frontends.js';
import { runExecutable } from '../executables.js';
import { LoadedFrontends } from './loaded-frontends.js';
import { NftSession } from './nft-session.js';
import { digitOf, type FamilyDigit } from './rule-families.js';
import { type RuleTableConfig, tableText } from './rule-table.js';
import type { ServiceRules } from './service-rules.js';

/** Longer batches go to a separate `nft -f` process instead of the interactive session. */
const LINE_CHARS_MAX = 32_768;
const NOBODY: ReadonlySet<string> = new Set();

type SetName = 'bridged' | 'elsewhere' | 'itself' | 'machines';
type FilledSet = `${SetName}${FamilyDigit}`;

/** A node reports its own address, and may report any text. */
const onlyAddresses = (texts: Iterable<string>): ReadonlySet<string> =>
  new Set([...texts].filter((text) => isIPv4(text)));

export class NftServiceRules implements ServiceRules {
  readonly #loaded: LoadedFrontends;
  readonly #session: NftSession;
  /** The contents of the address sets that change at run time. */
  readonly #sets = new Map<FilledSet, ReadonlySet<string>>();

  constructor(
    private readonly config: RuleTableConfig,
    clock: Clock,
    private readonly logger: Logger,
    private readonly text = tableText(config),
  ) {
    this.#session = new NftSession(config.table, clock);
    this.#loaded = new LoadedFrontends(config.table, config.driver);
    this.#fill('machines', onlyAddresses(config.machines ?? []));
  }

  async load(frontends: readonly Frontend[]): Promise<void> {
    this.#loaded.replace(this.#known(frontends));
    await this.#reload();
  }

  change(frontends: readonly Frontend[], gone: readonly Frontend[]): Promise<void> {
    const dropped = gone.flatMap((frontend) => this.#loaded.drop(frontend));
    const commands = [...dropped, ...this.#known(frontends).flatMap((frontend) => this.#loaded.put(frontend))];
    return commands.length > 0 ? this.#run(commands) : Promise.resolve();
  }

  setBridged(addresses: ReadonlySet<string>): Promise<void> {
    // Without a pod range, the table cannot list in advance the pods that may reach themselves.
    const pairs = this.config.pods === '' && new Set([...addresses].map((address) => `${address} . ${address}`));
    return this.#run([...this.#fill('bridged', addresses), ...(pairs ? this.#fill('itself', pairs) : [])]);
  }

  setRemotePodRanges(ranges: ReadonlySet<string>): Promise<void> {
    return this.#run(this.#fill('elsewhere', ranges));
  }

  setMachines(addresses: ReadonlySet<string>): Promise<void> {
    return this.#run(this.#fill('machines', onlyAddresses(addresses)));
  }

  check(): Promise<void> {
    return this.#run([]);
  }

  close(): void {
    this.#session.close();
  }

  /** If the incremental update fails, reloads the whole table in one transaction. */
  async #run(commands: readonly string[]): Promise<void> {
    try {
      const isLong = commands.reduce((sum, { length }) => sum + length, 0) > LINE_CHARS_MAX;
      await (isLong ? runExecutable('nft', ['-f', '-'], commands.join('\n')) : this.#session.run(commands));
    } catch (error) {
      this.logger.warn({ error: (error as Error).message }, 'reloading all Service rules');
      await this.#reload();
    }
  }

  async #reload(): Promise<void> {
    await runExecutable('nft', ['-f', '-'], this.#whole());
  }

  *#whole(): Generator<string> {
    const { table } = this.config;
    yield `table inet ${table}\ndelete table inet ${table}\n${this.text}\n`;
    for (const [set, elements] of this.#sets)
      for (const command of this.#elements('add', set, [...elements])) yield `${command}\n`;
    for (const command of this.#loaded.all()) yield `${command}\n`;
  }

  /** Drops IPv6 frontends if pods have no IPv6. */
  #known(frontends: readonly Frontend[]): readonly Frontend[] {
    return this.config.six ? frontends : frontends.filter(({ address }) => digitOf(address) === 4);
  }

  /** Records a set's new content, and returns the commands that change it. */
  #fill(name: SetName, all: ReadonlySet<string>): string[] {
    return (this.config.six ? ([4, 6] as const) : ([4] as const)).flatMap((digit) => {
      const set: FilledSet = `${name}${digit}`;
      const [before, now] = [
        this.#sets.get(set) ?? NOBODY,
        new Set([...all].filter((element) => digitOf(element) === digit)),
      ];
      this.#sets.set(set, now);
      const gone = [...before].filter((element) => !now.has(element));
      const added = [...now].filter((element) => !before.has(element));
      return [...this.#elements('delete', set, gone), ...this.#elements('add', set, added)];
    });
  }

  #elements(verb: 'add' | 'delete', set: string, elements: readonly string[]): string[] {
    if (elements.length === 0) return [];
    return [`${verb} element inet ${this.config.table} ${set} { ${elements.join(', ')} }`];
  }
}
