/** Keeps this machine's settings current: fetches them from the control-plane nodes, and restarts what they affect. */
import { repeatUntilAborted, sleep } from '../../runtime/process/clock.js';
import { runsControlPlane, troupeProcesses, usesUpdateStream } from '../../schemas/fleet/machines.js';
import { type FleetSettings, isFleetSettings, isNewer } from '../../schemas/fleet/settings.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { settingCatalog } from './setting-flags.js';
import type { ProcessContext } from '../../server/process/process-ports.js';
import type { UpgradeOffer } from '../rollout/rollout.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { fetchNodeSettings, fetchStatus, SettingsNotServedError, type SettingsStatus } from './settings-client.js';
import { readProcessStatus } from '../state/process-status.js';

export const SETTINGS_POLL_MS = 15_000;
const firstAnswerMs = 1_000;

export class SettingsFollower {
  /** The number of changes whose restarts are still being issued. */
  #applying = 0;

  constructor(
    private readonly directory: FleetDirectory,
    private readonly context: Pick<ProcessContext, 'clock' | 'logger' | 'cleanups'>,
    /** Restarts the processes whose arguments or files have changed. */
    private readonly apply: () => Promise<void>,
    /** Called with the upgrade offer in each response that a worker has polled. */
    private readonly onOffer: (offer: UpgradeOffer | undefined) => void,
    /** Called whenever a control-plane node has no record of this worker. */
    private readonly onRefused?: () => void,
  ) {}

  /** Waits briefly for a first response, so that a machine that missed a change does not start with old settings. */
  async start(): Promise<void> {
    if (usesUpdateStream(this.directory.read())) return;
    const { clock, cleanups } = this.context;
    const stop = new AbortController();
    cleanups.push(() => stop.abort());
    await Promise.race([this.#poll(), sleep(clock, firstAnswerMs)]);
    void repeatUntilAborted(
      clock,
      () => SETTINGS_POLL_MS,
      stop.signal,
      () => this.#poll(),
    );
  }

  status(): SettingsStatus {
    const fleet = this.directory.read();
    const processStatus = readProcessStatus(fleet.data);
    const isRestarting = this.#applying > 0;
    const pending = troupeProcesses(fleet).filter((name) => isRestarting || !processStatus.ready.includes(name));
    const failed = Object.entries(isRestarting ? {} : (processStatus.failed ?? {}));
    return {
      settings: this.directory.readSettings(),
      era: fleet.era ?? 0,
      knownFlags: [...settingCatalog().keys()],
      pending: Object.fromEntries(pending.map((name) => [roleOf(name), processStatus.last[name] ?? 'no output'])),
      failed: Object.fromEntries(failed.map(([name, error]) => [roleOf(name), error])),
    };
  }

  /** Stores settings from another control-plane node if they are newer. Returns before the processes have restarted. */
  accept(settings: FleetSettings): void {
    const own = this.directory.readSettings();
    const { nonVoting, era = 0 } = this.directory.read();
    // A non-voting node outlives a restore, which may lower the revision.
    const isRestored = nonVoting !== undefined && (own.era ?? 0) !== era;
    if (isRestored || isNewer(settings, own)) this.#adopt(nonVoting ? { ...settings, era } : settings);
  }

  /** Stores the settings that a control-plane node has sent to this worker. Returns false if they are out of date. */
  acceptAsWorker(theirs: FleetSettings): boolean {
    const own = this.directory.readSettings();
    if (isOutdated(theirs, own)) return false;
    if (!deepEqual(theirs, own)) this.#adopt(theirs);
    return true;
  }

  #adopt(settings: FleetSettings): void {
    const { logger } = this.context;
    this.directory.writeSettings(settings);
    logger.info({ revision: settings.revision }, 'applying new settings');
    const unknown = Object.keys({ ...settings.flags, ...settings.machineFlags }).filter(
      (flag) => !settingCatalog().has(flag),
    );
    if (unknown.length > 0) logger.error({ unknown }, 'this version cannot apply some settings; run `troupe upgrade`');
    this.#applying++;
    void this.apply()
      .catch((error: Error) => logger.error({ error: error.message }, 'failed to apply the settings'))
      .finally(() => this.#applying--);
  }

  /** Never rejects. */
  async #poll(): Promise<void> {
    try {
      const fleet = this.directory.read();
      const isControlPlane = runsControlPlane(fleet);
      const others = fleet.controlMachines.filter(({ name }) => name !== fleet.machine).map(({ address }) => address);
      if (isControlPlane) await Promise.allSettled(others.map((address) => this.#pollPeer(address, fleet.era ?? 0)));
      else await this.#pollAsWorker(others);
    } catch (error) {
      this.context.logger.debug({ error: (error as Error).message }, 'failed to fetch the settings');
    }
  }

  /** Settings propagate only from a node whose control plane is ready with them, so a bad change does not spread. */
  async #pollPeer(address: string, ownEra: number): Promise<void> {
    const { settings, era, pending } = await fetchStatus(this.directory, address);
    const isProven = !('host' in pending || 'gateway' in pending);
    if (era === ownEra && isProven && isFleetSettings(settings)) this.accept(settings);
  }

  async #pollAsWorker(addresses: readonly string[]): Promise<void> {
    for (const address of addresses) {
      const theirs = await fetchNodeSettings(this.directory, address).catch((error: unknown) => {
        if (error instanceof SettingsNotServedError) this.onRefused?.();
        return undefined;
      });
      if (theirs && this.acceptAsWorker(theirs.settings)) return this.onOffer(theirs.upgrade);
    }
  }
}

/** The role of a process such as `host-2`. */
const roleOf = (name: string): string => name.replace(/-\d+$/, '');

function isOutdated(theirs: FleetSettings, own: FleetSettings): boolean {
  const [theirEra, ownEra] = [theirs.era ?? 0, own.era ?? 0];
  return theirEra === ownEra ? isNewer(own, theirs) : theirEra < ownEra;
}
