/** A user writes Secrets while the control plane crashes. The store has its key from the start, or adopts it in use. */
import { decryptEntry } from '../../../runtime/snapshots/encryption/encrypted-entries.js';
import { KeyRing } from '../../../runtime/snapshots/encryption/key-ring.js';
import { ADOPTION_POLL_MS, openEncryption } from '../../../runtime/snapshots/encryption/open-encryption.js';
import { adoptStoreKey, storeKeyRule } from '../../../runtime/snapshots/encryption/store-key.js';
import type { LogEntry } from '../../../runtime/snapshots/snapshot-store.js';
import { loggerOf } from '../../../simulator/cluster/sim-control-plane.js';
import { SeededRandom } from '../../../simulator/world/seeded-random.js';
import { ApiClient } from '../api-client.js';
import type { Cluster } from '../cluster.js';
import { runStory } from '../run-story.js';
import type { SeedReport } from '../simulation-kinds.js';
import { SecretUser } from './secret-user.js';

const STORE_KEY = { file: 'store.key', secret: Buffer.alloc(32, 7) };
const CRASH_POINTS = ['step', 'before commit', 'in commit', 'before answer'] as const;
/** Longer than a restart. */
const SETTLE_MS = 20_000;
const WRITES = 40;
/** In the values and labels that are written once the store has its key. Its length keeps its Base64 form constant. */
const MARKER = 'confidential';

type Count = (fault: string) => void;

export async function runEncryptionSimulation(seed: number): Promise<SeedReport> {
  // This loads the ciphers' code, which takes real time, before the virtual time starts.
  const ring = await KeyRing.of([storeKeyRule(STORE_KEY.secret)], new SeededRandom(seed));
  return runStory(seed, (cluster, count) => story(cluster, count, ring));
}

function hasMarker({ bytes, ...fields }: LogEntry): boolean {
  const text = Buffer.from(bytes ?? []).toString('latin1') + JSON.stringify(fields);
  return text.includes(MARKER) || text.includes(btoa(MARKER));
}

function encryptStore(cluster: Cluster, ring: KeyRing, isNew: boolean): void {
  const { world } = cluster;
  cluster.wrapStore = async (store, life) => {
    if (isNew) await adoptStoreKey(store, STORE_KEY.secret);
    const ports = { clock: life.clock, random: world.random(`${life.name} nonces`), logger: loggerOf(life) };
    return openEncryption(store, undefined, { ...ports, storeKey: STORE_KEY });
  };
  cluster.unwrapEntry = (type, entry) => {
    if (hasMarker(entry)) world.broken('no stored Secret has its plain value', `${type} ${entry.key}`);
    return decryptEntry(ring, type, entry);
  };
}

async function story(cluster: Cluster, count: Count, ring: KeyRing): Promise<void> {
  const { world } = cluster;
  const [client, random] = [new ApiClient(cluster, 'user'), world.random('story')];
  const user = new SecretUser(world, client);
  const isNew = world.seed % 2 === 0;
  encryptStore(cluster, ring, isNew);
  cluster.begin();
  await client.sleep(SETTLE_MS);
  if (!isNew) {
    count('key adopted in use');
    await user.write('only-before', 'earlier');
    await adoptStoreKey(cluster.serving!.store!, STORE_KEY.secret);
    await client.sleep(2 * ADOPTION_POLL_MS);
  }
  for (let i = 0; i < WRITES; i++) {
    if (i > 0 && random.chance(0.15)) {
      count('crash among writes');
      cluster.arm(random.pick(CRASH_POINTS), 1);
    }
    await user.write(`secret-${random.between(1, 6)}`, MARKER);
    await client.sleep(random.between(1, 2_000));
  }
  cluster.disarm();
  await client.sleep(SETTLE_MS);
  cluster.crash(); // The last reads then come from the disk.
  await client.sleep(SETTLE_MS);
  await user.readAll();
}
