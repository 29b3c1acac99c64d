/** Scans the manifests directory, and decides when to run a pass: after a change has settled, and to retry. */
import { sleep } from '../../runtime/process/clock.js';
import { BackOff } from '../../schemas/back-off.js';
import { FailureReport, isNotFound } from './failure-report.js';
import { ManifestLog } from './manifest-log.js';
import { ManifestsApplier, type PassResult } from './manifests-applier.js';
import { type PlannedFile, planFiles } from './plan-files.js';
import { readEntries } from './read-entries.js';
import { type Entry, fingerprintOf, scanDirectory } from './scan-directory.js';
import type { ManifestsOptions } from './watch-manifests.js';

/** A change is applied once two scans in a row agree. */
const SCAN_MS = 1_000;
const IDLE_SCAN_MS = 2_000;
/** After this, the files that have settled are applied without those that keep changing. */
const SETTLE_MS_MAX = 15_000;
/** Time to paste an object into another file, or to undo a mistake. */
const PRUNE_AFTER_MS = 10_000;
const RETRY_MS_MAX = 30_000;
/** How soon a deleted record, or a file that another node has released, is noticed. */
const RECORDS_CHECK_MS = 30_000;
/** The API is often unavailable for a moment while a control-plane node starts. */
const QUIET_FAILURES = 3;

/** Runs until `signal` aborts. */
export async function followDirectory(options: ManifestsOptions, signal: AbortSignal): Promise<void> {
  const follower = new DirectoryFollower(options, signal);
  while (!signal.aborted) await sleep(options.clock, await follower.step(), signal).catch(() => {});
}

export class DirectoryFollower {
  readonly #log: ManifestLog;
  readonly #applier: ManifestsApplier;
  readonly #report: FailureReport;
  readonly #backOff = new BackOff(SCAN_MS, RETRY_MS_MAX);
  #entries: readonly Entry[] = [];
  /** The parsed files, kept only while retries need them. */
  #files: readonly PlannedFile[] | undefined;
  #ignored: ReadonlySet<string> = new Set();
  #changedMs = 0;
  #unsettledSinceMs: number | undefined;
  #dueMs = 0;
  #needsPass = false;
  #hasHadFiles = false;
  #failures = 0;

  constructor(
    private readonly options: ManifestsOptions,
    private readonly signal: AbortSignal,
  ) {
    this.#log = new ManifestLog(options);
    this.#applier = new ManifestsApplier(options, this.#log, signal);
    this.#report = new FailureReport(options);
  }

  /** Scans once, and does what is due. Returns the delay until the next step. Never rejects. */
  async step(): Promise<number> {
    const { clock, directory } = this.options;
    try {
      const changing = await this.#scan();
      if (!changing || clock.monotonic() < this.#dueMs) return this.#needsPass ? SCAN_MS : IDLE_SCAN_MS;
      if (!this.#needsPass && this.#hasHadFiles && (await this.#applier.haveRecordsChanged())) this.#needsPass = true;
      const result = this.#needsPass ? await this.#pass(changing) : 'done';
      this.#dueMs = clock.monotonic() + this.#delayAfter(result);
      this.#needsPass = result !== 'done';
      if (result === 'done') this.#files = undefined;
      this.#failures = 0;
      this.#log.update(directory, undefined);
      await this.#report.withdraw();
    } catch (error) {
      this.#dueMs = clock.monotonic() + this.#backOff.next();
      if (++this.#failures > QUIET_FAILURES && !this.signal.aborted) {
        const message = `failed to apply ${directory}: ${(error as Error).message}`;
        this.#log.update(directory, message);
        await this.#report.publish(message);
      }
    }
    return SCAN_MS;
  }

  #delayAfter(result: PassResult): number {
    const untilPruneMs = this.#changedMs + PRUNE_AFTER_MS - this.options.clock.monotonic();
    if (result === 'pruning' && untilPruneMs > 0) return untilPruneMs;
    if (result !== 'done') return this.#backOff.next();
    this.#backOff.reset();
    return RECORDS_CHECK_MS;
  }

  /** Returns the files to leave out because they keep changing, or undefined to wait for the directory to settle. */
  async #scan(): Promise<ReadonlySet<string> | undefined> {
    const [before, entries] = [this.#entries, await scanDirectory(this.options.directory)];
    const nowMs = this.options.clock.monotonic();
    this.#entries = entries;
    if (fingerprintOf(entries) === fingerprintOf(before)) {
      this.#unsettledSinceMs = undefined;
      return new Set();
    }
    [this.#changedMs, this.#dueMs, this.#needsPass, this.#files] = [nowMs, nowMs, true, undefined];
    this.#backOff.reset();
    if (nowMs - (this.#unsettledSinceMs ??= nowMs) < SETTLE_MS_MAX) return undefined;
    this.#unsettledSinceMs = nowMs;
    const stamps = new Map(before.map(({ name, stamp }) => [name, stamp]));
    return new Set(entries.filter(({ name, stamp }) => stamps.get(name) !== stamp).map(({ name }) => name));
  }

  async #pass(changing: ReadonlySet<string>): Promise<PassResult> {
    const { clock } = this.options;
    const files = this.#files ?? (await this.#plan(changing));
    if (!files) return 'failed';
    this.#hasHadFiles ||= files.length > 0;
    if (!this.#hasHadFiles) return 'done';
    const mayPrune = async () => clock.monotonic() - this.#changedMs >= PRUNE_AFTER_MS && (await this.#isUnchanged());
    try {
      return await this.#applier.run(files, mayPrune);
    } catch (error) {
      if (files.length > 0 || !isNotFound(error)) throw error;
      // Without the CRD there are no records, so an empty directory leaves nothing to do.
      this.#hasHadFiles = false;
      return 'done';
    }
  }

  /** Returns undefined if a file changed while it was read. */
  async #plan(changing: ReadonlySet<string>): Promise<readonly PlannedFile[] | undefined> {
    const contents = await readEntries(this.options.directory, this.#entries, changing);
    if (!(await this.#isUnchanged(changing))) return undefined;
    const { files, unusedArchives } = planFiles(contents);
    const others = this.#entries.filter(({ kind }) => kind === 'other').map(({ name }) => name);
    for (const name of others) this.#noteIgnored(name, 'its name does not end in .yaml, .yml or .json');
    for (const name of unusedArchives) this.#noteIgnored(name, 'no HelmChart names it in spec.chart');
    this.#ignored = new Set([...others, ...unusedArchives]);
    // Closing a file does not change its stamp, so a retry must read it again.
    if (!files.some(({ isBusy }) => isBusy)) this.#files = files;
    return files;
  }

  #noteIgnored(name: string, reason: string): void {
    if (!this.#ignored.has(name)) this.#log.info(name, `${name}: ignored, because ${reason}`);
  }

  async #isUnchanged(except: ReadonlySet<string> = new Set()): Promise<boolean> {
    const settled = (entries: readonly Entry[]) => fingerprintOf(entries.filter(({ name }) => !except.has(name)));
    return settled(await scanDirectory(this.options.directory)) === settled(this.#entries);
  }
}
