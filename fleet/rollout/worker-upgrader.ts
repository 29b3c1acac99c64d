/** Acts on a worker's upgrade offers: verifies the package, installs it, tries it, and reports the outcome. */
import { release } from '../../schemas/release.js';
import type { ProcessContext } from '../../server/process/process-ports.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { InstalledVersions } from '../versions/installed-versions.js';
import { isOlder } from '../../schemas/release-order.js';
import { downloadPart, removePackages, storedBytes } from './download-part.js';
import { installPackage, megabytes } from './install-package.js';
import { type PackageManifest, type PackagePart, partFile, verifyManifest } from './package-manifest.js';
import { MESSAGE_LENGTH_MAX, type UpgradeOffer, type UpgradeReport } from './rollout.js';
import type { RolloutClient } from './rollout-client.js';
import type { TrialOutcome } from '../supervisor/trial.js';
import { readUpgradeState, type UpgradeState, writeUpgradeState } from './upgrade-state.js';

/** A version that takes down the link or the machine looks like an outage, so only this many are excused. */
const TRIALS_MAX = 3;
/** Well within the silence that the control plane allows. */
const PROGRESS_INTERVAL_MS = 5 * 60_000;

type Outcome = Omit<UpgradeReport, 'offeredMs'>;

export interface WorkerUpgraderDependencies extends Pick<ProcessContext, 'clock' | 'logger' | 'progress'> {
  readonly directory: FleetDirectory;
  readonly client: Pick<RolloutClient, 'report' | 'sourceOf' | 'isReachable'>;
  /** Throws one line if an installed version would ignore one of this machine's settings. */
  readonly assertSupportsSettings: (name: string) => void;
  /**
   * Runs an installed version in place of this machine's processes. If it passes, this process is replaced by it.
   * Otherwise the former processes run again.
   */
  readonly tryVersion: (name: string, timeoutMs: number) => Promise<Exclude<TrialOutcome, { kind: 'passed' }>>;
  /** Set in a process that cannot run a trial. It leaves the installed package to one that can, and never settles. */
  readonly handOver?: (() => Promise<never>) | undefined;
}

export class WorkerUpgrader {
  #current: { readonly offeredMs: number; readonly stop: AbortController } | undefined;
  #queue: Promise<void> = Promise.resolve();
  readonly #data: string;

  constructor(private readonly deps: WorkerUpgraderDependencies) {
    this.#data = deps.directory.read().data;
  }

  /** Idempotent. Another offer, or none, cancels the download but not a trial. Resolves when idle; never rejects. */
  accept(offer: UpgradeOffer | undefined): Promise<void> {
    if (offer?.offeredMs === this.#current?.offeredMs) return this.#queue;
    this.#current?.stop.abort();
    const stop = new AbortController();
    this.#current = offer && { offeredMs: offer.offeredMs, stop };
    // It rejects only when it is cancelled.
    if (offer) this.#queue = this.#queue.then(() => this.#follow(offer, stop.signal)).catch(() => {});
    return this.#queue;
  }

  async #follow(offer: UpgradeOffer, signal: AbortSignal): Promise<void> {
    const { client, progress } = this.deps;
    const report = ({ state, message }: Outcome) =>
      client.report({ offeredMs: offer.offeredMs, state, message: message?.slice(0, MESSAGE_LENGTH_MAX) }, signal);
    const outcome = await this.#upgrade(offer, report, signal).catch((error: Error): Outcome => {
      signal.throwIfAborted();
      progress.print(`troupe: failed to upgrade: ${error.message}`);
      return { state: 'Failed', message: error.message };
    });
    if (outcome) await report(outcome);
  }

  /** Resolves with undefined if the offer was withdrawn. */
  async #upgrade(
    offer: UpgradeOffer,
    report: (outcome: Outcome) => Promise<boolean>,
    signal: AbortSignal,
  ): Promise<Outcome | undefined> {
    const { directory, progress } = this.deps;
    const manifest = verifyManifest(offer, directory.secret('ca'));
    const { id, name } = manifest;
    let state = readUpgradeState(this.#data);
    if (id < state.id) throw new Error('the package belongs to an earlier rollout than one that this machine has seen');
    if (offer.offeredMs !== state.offeredMs) state = this.#save({ id, offeredMs: offer.offeredMs, trials: 0 });
    const versions = new InstalledVersions(this.#data);
    const from = versions.selection?.current;
    if (from === name) return { state: 'Upgraded' };
    if (!manifest.allowsDowngrade && isOlder(manifest.release.version, release.version)) return { state: 'Newer' };
    while (!state.isBroken && state.trials < TRIALS_MAX) {
      await installPackage(this.#data, manifest, (part) => this.#download(manifest, part, report, signal));
      this.deps.assertSupportsSettings(name);
      if (this.deps.handOver) return this.deps.handOver();
      const message = state.reason && `trying again, because ${state.reason}`;
      if (!(await report({ state: 'Restarting', message }))) return undefined;
      progress.print(`Upgrading from ${from} to ${name}. Pods keep running.`);
      state = this.#save({ ...state, trials: state.trials + 1, reason: 'the machine restarted during the upgrade' });
      state = this.#save({ ...state, ...(await this.#try(manifest)) });
      progress.print(`Rolled back to ${from}, because ${state.reason}`);
    }
    versions.removeUnused();
    const attempts = state.isBroken ? '' : ` after ${state.trials} attempts`;
    return { state: 'Failed', message: `rolled back to ${from}${attempts}, because ${state.reason}` };
  }

  /** A timeout is the new version's fault if this version could reach the control plane both midway and afterwards. */
  async #try({ name, timeoutMs }: PackageManifest): Promise<Pick<UpgradeState, 'reason' | 'isBroken'>> {
    const { client, clock, tryVersion } = this.deps;
    let midway: Promise<boolean> | undefined;
    const probe = clock.after(timeoutMs / 2, () => {
      midway = client.isReachable();
    });
    const { kind, reason } = await tryVersion(name, timeoutMs).finally(() => probe.cancel());
    if (kind === 'crashed' || ((await midway) && (await client.isReachable())))
      return { isBroken: true, reason: `${name} is broken: ${reason}` };
    return { reason: 'the control plane was unreachable during the upgrade' };
  }

  /** Only progress is reported, so that a download that is stuck fails the machine. */
  async #download(
    { id }: PackageManifest,
    part: PackagePart,
    report: (outcome: Outcome) => Promise<boolean>,
    signal: AbortSignal,
  ): Promise<void> {
    const { client, clock } = this.deps;
    const file = partFile(this.#data, id, part);
    const source = client.sourceOf(part, signal);
    let reportedMs = Number.NEGATIVE_INFINITY;
    let reporting: Promise<unknown> = Promise.resolve();
    try {
      await downloadPart(part, file, async function* (offset) {
        for await (const chunk of source(offset)) {
          yield chunk;
          if (clock.monotonic() - reportedMs < PROGRESS_INTERVAL_MS) continue;
          reportedMs = Number.POSITIVE_INFINITY;
          const message = `${megabytes(storedBytes(file))} of ${megabytes(part.bytes)}`;
          reporting = report({ state: 'Downloading', message })
            .then(() => (reportedMs = clock.monotonic()))
            .catch(() => {}); // Cancelled.
        }
      });
    } catch (error) {
      // After a failure such as a full disk, the space is needed more than the bytes.
      if (!signal.aborted) removePackages(this.#data, () => true);
      throw error;
    } finally {
      await reporting; // Reports must arrive in order.
    }
  }

  #save(state: UpgradeState): UpgradeState {
    writeUpgradeState(this.#data, state);
    return state;
  }
}
