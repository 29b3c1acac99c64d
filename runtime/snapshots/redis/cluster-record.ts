/**
 * The cluster's record in Redis: its data format, the slot counts of its types, and the server process on which it was
 * created. Only the format ever changes.
 */
import { release, findFormatMismatch } from '../../../schemas/release.js';
import { StoreUnusableError } from '../snapshot-store.js';
import { clusterPattern, clusterTag } from './redis-keys.js';
import type { RedisLink } from './redis-link.js';
import { redisScript } from './redis-script.js';

const SCAN_COUNT = 1_000;
const SCANS_MAX = 2_000;

/** Creates the record if it does not exist. KEYS[1]: the cluster's tag. ARGV: format, slots, run id. */
export const CREATE_CLUSTER = redisScript(
  'found-cluster',
  'frees',
  `
local cluster = KEYS[1] .. ':cluster'
if redis.call('EXISTS', cluster) == 0 then
  redis.call('HSET', cluster, 'format', ARGV[1], 'slots', ARGV[2], 'birth', ARGV[3])
end
return 0
`,
);

export interface ClusterRecord {
  /** The run id of the server process on which the cluster was created. */
  readonly originRunId: string;
}

/** Slot counts by type. `*` applies to all types that are not listed. */
export type SlotsOfTypes = Readonly<Record<string, number>>;

/**
 * Reads the cluster record, creating it if that is allowed. Throws StoreUnusableError if the cluster has different slot
 * counts or an unknown format, or if its prefix holds keys that Troupe did not write.
 */
export async function readOrCreateClusterRecord(
  link: RedisLink,
  cluster: string,
  slots: SlotsOfTypes,
  mayCreate: boolean,
): Promise<ClusterRecord> {
  const wanted = canonical(slots);
  const found = await read(link, cluster);
  if (found) return validateRecord(link, cluster, found, wanted);
  if (!mayCreate) {
    throw new StoreUnusableError(
      `${link.where} has no cluster named ${cluster} yet: start a host, or check --cluster`,
      true,
    );
  }
  const foreign = await findAnyKey(link, cluster);
  // Another host may have created the cluster meanwhile.
  if (foreign !== undefined && !(await read(link, cluster)))
    throw /}:(hosts|lease:.*)$/.test(foreign) ? lostClusterError(link, cluster) : foreignDataError(link, foreign);
  await link.run(CREATE_CLUSTER, clusterTag(cluster), [release.format, wanted, link.runId]);
  return validateRecord(link, cluster, (await read(link, cluster)) ?? [], wanted);
}

/** Returns the cause and fix unless the server holds the cluster that was opened. It may be empty, or an unrelated server. */
export async function findClusterMismatch(
  link: RedisLink,
  cluster: string,
  originRunId: string,
): Promise<string | undefined> {
  const found = await link.call('HGET', `${clusterTag(cluster)}:cluster`, 'birth');
  if (found === originRunId) return undefined;
  return `${link.where} now has ${found === null ? 'no' : 'a different'} cluster named ${cluster}: restore a backup, or point the address back at the right server`;
}

type Fields = readonly (string | null)[];

async function read(link: RedisLink, cluster: string): Promise<Fields | undefined> {
  const key = `${clusterTag(cluster)}:cluster`;
  try {
    const fields = (await link.call('HMGET', key, 'format', 'slots', 'birth')) as Fields;
    return fields.every((field) => field === null) ? undefined : fields;
  } catch (error) {
    if ((error as Error).message.startsWith('WRONGTYPE')) throw foreignDataError(link, key);
    throw error;
  }
}

function validateRecord(link: RedisLink, cluster: string, fields: Fields, wanted: string): ClusterRecord {
  const [format, slots, originRunId] = fields;
  if (format === null && slots === null && originRunId)
    throw new StoreUnusableError(
      `${link.where} was added to cluster ${cluster} with \`troupe store add\`: specify the cluster's home server`,
    );
  if (!/^\d+$/.test(format ?? '') || !slots || !originRunId)
    throw foreignDataError(link, `${clusterTag(cluster)}:cluster`);
  const problem = findFormatMismatch(Number(format));
  if (problem !== undefined) throw new StoreUnusableError(`${link.where}: cluster ${cluster} ${problem}`);
  if (slots !== wanted) {
    throw new StoreUnusableError(
      `${link.where}: cluster ${cluster} was created with slots ${slots}, but this host is configured with ${wanted}: slot counts cannot change, so start a version that uses the original ones`,
    );
  }
  return { originRunId };
}

/** Returns any key under the cluster's prefix. It scans the whole database, but only when a cluster is created. */
async function findAnyKey(link: RedisLink, cluster: string): Promise<string | undefined> {
  let cursor = '0';
  for (let i = 0; i < SCANS_MAX; i++) {
    const [next, keys] = (await link.call('SCAN', cursor, 'MATCH', clusterPattern(cluster), 'COUNT', SCAN_COUNT)) as [
      string,
      string[],
    ];
    if (keys[0] !== undefined) return keys[0];
    if (next === '0') return undefined;
    cursor = next;
  }
  return undefined;
}

/** The error for a server that has only lease keys, which running hosts recreate even after all data is lost. */
const lostClusterError = (link: RedisLink, cluster: string) =>
  new StoreUnusableError(
    `${link.where} has lost the data of cluster ${cluster} except its list of hosts: restore a backup, or point the address back at the right server; to start over, stop all hosts and run DEL ${clusterTag(cluster)}:hosts`,
  );

const foreignDataError = (link: RedisLink, key: string) =>
  new StoreUnusableError(
    `${link.where} contains the key ${key}, which Troupe did not write: choose another cluster name with --cluster, or another database`,
  );

const canonical = (slots: SlotsOfTypes): string =>
  JSON.stringify(Object.fromEntries(Object.entries(slots).sort(([a], [b]) => (a < b ? -1 : 1))));
