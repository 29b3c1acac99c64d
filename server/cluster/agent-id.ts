/**
 * The ID with which a data directory's containers are labeled, so that agents of other clusters ignore them and `troupe
 * down` finds them.
 */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import type { Random } from '../../runtime/process/random.js';

/** Returns the stored ID, generating one on the first start. */
export function ensureAgentId(dataDirectory: string, cluster: string, random: Random): string {
  const file = path.join(dataDirectory, 'cluster-id');
  if (existsSync(file)) return readFileSync(file, 'utf8').trim();
  const id = `${cluster}-${random.uuid()}`;
  writeFileAtomicSync(file, `${id}\n`, 0o644);
  return id;
}
