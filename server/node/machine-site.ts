/** The files in which the agent keeps its site's settings and its pod lease. */
import { existsSync, watch } from 'node:fs';
import { uptime } from 'node:os';
import path from 'node:path';
import { SavedInFile, type SiteStore } from '../../node-agent/node/site-store.js';
import type { ReportDamage } from '../../node-agent/offline/checkpoint-file.js';
import { machineIds } from './machine-facts.js';

const SETTINGS_FILE = 'site.json';
export const LEASE_FILE = 'pod-lease.json';
export const NEIGHBOR_KEY_FILE = 'neighbor-key.json';
export const HEALING_FILE = 'healing.json';
export const siteFiles = [SETTINGS_FILE, LEASE_FILE, NEIGHBOR_KEY_FILE, HEALING_FILE];

interface BootClock {
  readonly bootId: string | undefined;
  readonly uptimeMs: () => number;
}

/** A worker's monitor also reads these fields (fleet/supervisor/monitor/perl/monitor.pl). */
interface LeaseFile {
  readonly seconds: number;
  readonly bootId: string | undefined;
  readonly untilUptimeMs: number;
  /** Whether the agent has noticed the expiry. */
  readonly isExpired: boolean;
}

const systemBootClock = (): BootClock => ({ bootId: machineIds().bootId, uptimeMs: () => uptime() * 1_000 });

const leftMsOf = (saved: LeaseFile, { bootId, uptimeMs }: BootClock): number =>
  bootId !== undefined && saved.bootId === bootId ? saved.untilUptimeMs - uptimeMs() : 0;

/** The lease is stored relative to the boot, so it outlasts a restart of the agent but not a reboot. */
export function openSiteStore(dataDirectory: string, reportDamage: ReportDamage, boot = systemBootClock()): SiteStore {
  const file = new SavedInFile<LeaseFile>(path.join(dataDirectory, LEASE_FILE), reportDamage);
  return {
    settings: new SavedInFile(path.join(dataDirectory, SETTINGS_FILE), reportDamage),
    lease: {
      async load() {
        const saved = await file.load();
        return typeof saved === 'object' ? { seconds: saved.seconds, leftMs: leftMsOf(saved, boot) } : saved;
      },
      save(lease) {
        if (!lease) return file.save(undefined);
        const { seconds, leftMs } = lease;
        const untilUptimeMs = boot.uptimeMs() + leftMs;
        return file.save({ seconds, bootId: boot.bootId, untilUptimeMs, isExpired: leftMs <= 0 });
      },
    },
  };
}

/** Returns how long ago the saved lease expired, unless there is none or the agent has noticed. Never rejects. */
export async function readUnnoticedExpiryMs(dataDirectory: string, boot?: BootClock): Promise<number | undefined> {
  const saved = await new SavedInFile<LeaseFile>(path.join(dataDirectory, LEASE_FILE), () => {}).load();
  return typeof saved === 'object' && !saved.isExpired ? -leftMsOf(saved, boot ?? systemBootClock()) : undefined;
}

/**
 * Resolves when the lease file exists, or on abort. It also resolves if the directory cannot be watched or is removed,
 * so that the caller falls back to polling. Never rejects.
 */
export async function waitForLeaseFile(dataDirectory: string, signal: AbortSignal): Promise<void> {
  const isSaved = () => existsSync(path.join(dataDirectory, LEASE_FILE));
  if (isSaved() || signal.aborted) return;
  await new Promise((resolve) => {
    const watcher = watch(dataDirectory, { persistent: false, signal }, (_, name) => {
      if (name === null || name === LEASE_FILE || name === path.basename(dataDirectory)) watcher.close();
    });
    watcher.once('error', resolve).once('close', () => resolve(undefined));
    if (isSaved()) watcher.close();
  }).catch(() => {});
}
