/**
 * Drives the rollout on a control-plane node, and serves its package to workers. All control-plane nodes do so at once.
 * They need no leader, because each step is a conditional write of one record.
 */
import { sleep } from '../../runtime/process/clock.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { findAgentVersionSkew, isSupportedPeer, OLDEST_PEER, type Release } from '../../schemas/release.js';
import type { ProcessContext } from '../../server/process/process-ports.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import type { FleetRecords } from '../state/fleet-records.js';
import { downloadPart, removePackages } from './download-part.js';
import { type PackageManifest, partFile, partsOf, verifyManifest } from './package-manifest.js';
import type { Rollout, UpgradeOffer, UpgradeReport } from './rollout.js';
import { RolloutClient } from './rollout-client.js';
import { RolloutEndpoint } from './rollout-endpoint.js';
import { coveredBy, manifestOf, readWorkers, updateRollout } from './rollout-records.js';
import { advance, applyReport, isActive, progressOf, stageOf, stopRollout } from './rollout-rules.js';

/** How often Nodes are listed to find machines that have gone or returned. */
const POLL_SECONDS = 10;
/** Spaces out the lists of a large fleet. */
const PAUSE_PER_MACHINE_MS = 5;

export interface RolloutServerDependencies extends Pick<ProcessContext, 'clock' | 'random' | 'logger'> {
  readonly directory: FleetDirectory;
  /** Rejects while the API is unavailable. */
  readonly records: <T>(work: (records: FleetRecords) => Promise<T>) => Promise<T>;
  /** Called when the offers may have changed. */
  readonly onChange: () => void;
}

function findPackageSkew({ version, format }: Release): string | undefined {
  if (isSupportedPeer(version)) return findAgentVersionSkew(format);
  return `the control plane supports ${OLDEST_PEER} and later: abort this rollout and start a new one`;
}

export class RolloutServer {
  #rollout: Rollout | undefined;
  #copy: { readonly id: number; readonly stop: AbortController } | undefined;
  readonly endpoint: RolloutEndpoint;

  constructor(
    private readonly deps: RolloutServerDependencies,
    private readonly signal: AbortSignal,
  ) {
    this.endpoint = new RolloutEndpoint({
      directory: deps.directory,
      rollout: () => this.#rollout,
      record: (name, report) => this.#record(name, report),
    });
  }

  offerFor(machine: string): UpgradeOffer | undefined {
    const offeredMs = this.#rollout && progressOf(this.#rollout, machine)?.offeredMs;
    return offeredMs === undefined ? undefined : { ...this.#rollout!.package, offeredMs };
  }

  /** Takes one step. Resolves with the seconds until the next, or undefined if the record must change first. */
  async sync(stored: Rollout | undefined, records: FleetRecords): Promise<number | undefined> {
    const { directory, clock, onChange } = this.deps;
    const manifest = stored && (await this.#verifyOrHalt(stored, records));
    const rollout = manifest && stored;
    this.#rollout = rollout;
    onChange();
    this.#keepPackage(rollout);
    if (!rollout || !manifest) return undefined;
    const machines = coveredBy(manifest.id, directory.readMachines());
    const isWaiting = machines.some((each) => stageOf(rollout.stages, each) >= 0 && !progressOf(rollout, each.name));
    const isRunning = rollout.phase === 'Running' && (isWaiting || rollout.succeeded < rollout.stages.length);
    if (!isRunning && !Object.values(rollout.machines).some(isActive)) return undefined;
    await sleep(clock, machines.length * PAUSE_PER_MACHINE_MS);
    const workers = await readWorkers(records, machines);
    // This node may have changed its version since the rollout started.
    const skew = findPackageSkew(manifest.release);
    await updateRollout(records, (latest) => {
      if (manifestOf(latest).id !== manifest.id) return latest;
      if (skew === undefined || latest.phase !== 'Running') return advance(latest, workers, clock.now());
      return stopRollout(latest, 'Halted', `a worker cannot run ${manifest.name}, because ${skew}`);
    });
    return POLL_SECONDS;
  }

  /** The manifest names files on this node, so a record that was edited is not acted on. */
  async #verifyOrHalt(rollout: Rollout, records: FleetRecords): Promise<PackageManifest | undefined> {
    const ca = this.deps.directory.secret('ca');
    try {
      return verifyManifest(rollout.package, ca);
    } catch (error) {
      const isCurrent = (latest: Rollout) => latest.phase === 'Running' && deepEqual(latest.package, rollout.package);
      await updateRollout(records, (latest) =>
        isCurrent(latest) ? stopRollout(latest, 'Halted', (error as Error).message) : latest,
      );
      return undefined;
    }
  }

  async #record(name: string, report: UpgradeReport): Promise<boolean> {
    const { records, clock } = this.deps;
    const apply = (rollout: Rollout) =>
      applyReport(rollout, name, report, { nowMs: clock.now(), timeoutMs: manifestOf(rollout).timeoutMs });
    const progress = progressOf(await records((stored) => updateRollout(stored, apply)), name);
    return progress?.state === report.state && (progress.offeredMs ?? report.offeredMs) === report.offeredMs;
  }

  /** Copies the package from the other control-plane nodes, so that any of them can serve it. */
  #keepPackage(rollout: Rollout | undefined): void {
    const { directory, logger } = this.deps;
    const manifest = rollout && manifestOf(rollout);
    const wanted = rollout?.phase === 'Aborted' ? undefined : manifest;
    if (wanted && wanted.id === this.#copy?.id) return;
    this.#copy?.stop.abort();
    this.#copy = wanted && { id: wanted.id, stop: new AbortController() };
    const { data } = directory.read();
    // A greater ID belongs to a rollout that is about to start.
    removePackages(data, (id) => id <= (manifest?.id ?? 0) && id !== wanted?.id);
    if (!wanted) return;
    const signal = AbortSignal.any([this.signal, this.#copy!.stop.signal]);
    const client = new RolloutClient(directory, this.deps);
    const copy = async () => {
      for (const part of partsOf(wanted))
        await downloadPart(part, partFile(data, wanted.id, part), client.sourceOf(part, signal));
    };
    copy().catch((error: Error) => {
      if (!signal.aborted) logger.error({ error: error.message }, "failed to copy the rollout's package");
    });
  }
}
