/** Data stored by released versions. Each has a directory next to this file, named after the commit that wrote it. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';

// biome-ignore lint/suspicious/noExplicitAny: objects of every kind, which tests compare
export type StoredObject = Record<string, any>;
export type Setting = 'embedded' | 'redis';
/** An archive of files on a lab machine. */
export type Recording = 'stack' | 'site-node' | 'federation' | 'spares' | 'target' | 'settings';
type ListedCluster = 'backup' | 'stack' | 'hub' | 'member' | 'spares' | 'sparse';

/** The commit of release 0.3.0, from which the checks upgrade. */
export const LAST_RELEASE = 'caf57be2';

const folder = fileURLToPath(new URL('../../../../test/released', import.meta.url));

export const releases: readonly string[] = readdirSync(folder, { withFileTypes: true })
  .filter((entry) => /^[\da-f]{7,}$/.test(entry.name))
  .map(({ name }) => name);

export const directoryOf = (release: string): string => path.join(folder, release);

const backupFile = (release: string): string => path.join(folder, release, 'cluster.backup.gz');

/** The first release had no `troupe backup`. */
export const releasesWithBackup: readonly string[] = releases.filter((release) => existsSync(backupFile(release)));

export const backupOf = (release: string): Buffer => gunzipSync(readFileSync(backupFile(release)));

/** Returns every listable object, as the release's own API served it before shutdown. */
export function objectsOf(release: string, setting: Setting | ListedCluster): StoredObject[] {
  const json = gunzipSync(readFileSync(path.join(folder, release, `${setting}.json.gz`)));
  const { items } = JSON.parse(json.toString()) as { items: StoredObject[] };
  // ComponentStatuses have no UID: they are computed on request, not stored.
  return items.filter(({ metadata }) => metadata.uid !== undefined);
}

/** Unpacks the release's stored data into a new temporary directory. */
export function unpack(release: string, setting: Setting | 'spares-m1' | 'sparse'): string {
  const target = mkdtempSync(path.join(tmpdir(), 'troupe-released-'));
  execFileSync('tar', ['-xzf', path.join(folder, release, `${setting}.tar.gz`), '-C', target, '--no-same-owner']);
  return target;
}
