/** The files in which the agent keeps its site's settings and its pod lease. */
import { uptime } from 'node:os';
import path from 'node:path';
import { SavedInFile, type SiteStore } from '../../node-agent/node/site-store.js';
import { machineIds } from './machine-facts.js';

const SETTINGS_FILE = 'site.json';
const LEASE_FILE = 'pod-lease.json';
export const siteFiles = [SETTINGS_FILE, LEASE_FILE];

interface BootClock {
  readonly bootId: string | undefined;
  readonly uptimeMs: () => number;
}

interface LeaseFile {
  readonly seconds: number;
  readonly bootId: string | undefined;
  readonly untilUptimeMs: number;
}

/** The lease is stored relative to the boot, so it outlasts a restart of the agent but not a reboot. */
export function openSiteStore(
  dataDirectory: string,
  { bootId, uptimeMs }: BootClock = { bootId: machineIds().bootId, uptimeMs: () => uptime() * 1_000 },
): SiteStore {
  const file = new SavedInFile<LeaseFile>(path.join(dataDirectory, LEASE_FILE));
  return {
    settings: new SavedInFile(path.join(dataDirectory, SETTINGS_FILE)),
    lease: {
      async load() {
        const saved = await file.load();
        if (saved === undefined) return undefined;
        if (!Number.isSafeInteger(saved.seconds) || !Number.isFinite(saved.untilUptimeMs))
          throw new Error(`${LEASE_FILE} in ${dataDirectory} is damaged`);
        const isSameBoot = bootId !== undefined && saved.bootId === bootId;
        return { seconds: saved.seconds, leftMs: isSameBoot ? saved.untilUptimeMs - uptimeMs() : 0 };
      },
      save: (lease) => file.save(lease && { seconds: lease.seconds, bootId, untilUptimeMs: uptimeMs() + lease.leftMs }),
    },
  };
}
