/** Stops writes while a running Redis has a setting that could lose them. */
import type { Logger } from '../../process/logger.js';
import { StoreUnavailableError } from '../snapshot-store.js';
import type { Durability } from './durability.js';
import { findUnsafeSetting, type ServerInfo, type ServerSettings } from './server-info.js';

export class SettingsWatch {
  #settings: ServerSettings;
  #problem: string | undefined;
  /** After `appendonly yes`, nothing is durable until the first rewrite has finished. */
  #lacksAof = false;

  constructor(
    private readonly durability: Durability,
    settings: ServerSettings,
    private readonly logger: Logger,
  ) {
    this.#settings = new Map([...settings].filter(([, value]) => value !== undefined));
  }

  /** The settings that this user could read at startup. Requesting the others would fill Redis' ACL log. */
  get readable(): readonly string[] {
    return [...this.#settings.keys()];
  }

  get isUnsafe(): boolean {
    return this.#problem !== undefined;
  }

  /** A setting that is missing from `read`, or could not be read, keeps its last value. */
  update(info: ServerInfo, read: ServerSettings = new Map()): void {
    this.#settings = new Map([...this.#settings].map(([name, last]) => [name, read.get(name) ?? last]));
    this.#lacksAof = !info.appendOnly || (this.#lacksAof && info.isRewritingAof);
    const problem = this.#findProblem(info);
    if (problem !== undefined && problem !== this.#problem)
      this.logger.error({ reason: problem }, 'Redis could lose data; rejecting writes');
    this.#problem = problem;
  }

  #findProblem(info: ServerInfo): string | undefined {
    const unsafe = findUnsafeSetting(info, this.#settings, this.durability);
    if (unsafe !== undefined || this.durability.level === 'memory') return unsafe;
    return this.#lacksAof ? 'it is still writing its append-only file: check its log if this persists' : undefined;
  }

  /** Throws StoreUnavailableError while a setting is unsafe. */
  assertWritable(): void {
    if (this.#problem !== undefined) throw new StoreUnavailableError(`refusing to write to Redis: ${this.#problem}`);
  }
}
