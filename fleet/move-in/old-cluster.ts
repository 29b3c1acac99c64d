/**
 * Inspects a stopped single-process cluster before it is migrated. Reads a copy of its store, because opening a store
 * writes to it.
 */
import { constants, copyFileSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { ignoresNetworkPolicies } from '../../migrations/steps/network-settings.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { SystemTurn } from '../../runtime/process/turn.js';
import { isEncrypted } from '../../runtime/snapshots/encryption/is-encrypted.js';
import { LmdbStore } from '../../runtime/snapshots/lmdb-store.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { readLayout } from '../../server/distributed/layout.js';
import { readContainerRecord } from '../../server/node/container/container-record.js';
import { commandLine, dataFlag, displayPath } from '../../server/process/command-line.js';
import { type PersistedMachine, readPersistedMachine } from '../../server/node/persisted-machine.js';
import { wasNetworkOff } from '../../server/node/machine-network.js';
import { machineName } from '../../server/node/machine.js';
import { runningCluster } from '../../server/process/run-file.js';
import { isSimulated } from './migration-rewrite.js';

export interface OldClusterInfo extends Pick<PersistedMachine, 'apiPort' | 'authorizationMode'> {
  readonly directory: string;
  /** The node that ran its containers. Absent if all nodes were simulated. */
  readonly node?: string | undefined;
  readonly isEncrypted: boolean;
  /** It has network policies that are stored but not enforced, and would start to block traffic. */
  readonly hasIdlePolicies: boolean;
  /** Authorization is off: every authenticated client has full access. */
  readonly isOpen: boolean;
}

export interface OldCluster {
  readonly info: OldClusterInfo;
  readonly store: LmdbStore;
}

/** Does not modify the directory. Throws one line if it does not contain a stopped cluster. */
export async function withOldCluster<T>(dir: string, work: (old: OldCluster) => Promise<T>): Promise<T> {
  const file = path.join(dir, 'store', 'data.mdb');
  if (readLayout(dir))
    throw new Error(
      `the cluster in ${displayPath(dir)} was created with --hosts, and cannot be converted: create a new cluster, and apply your manifests to it`,
    );
  if (!existsSync(file))
    throw new Error(
      `${displayPath(dir)} has no store that this user can read: --from must be the data directory of \`${commandLine('up')}\``,
    );
  if (readContainerRecord(dir))
    throw new Error(
      `the cluster in ${displayPath(dir)} runs its node in a container, and its volumes cannot be moved: create a new cluster, and apply your manifests to it`,
    );
  if (runningCluster(dir))
    throw new Error(
      `the cluster in ${displayPath(dir)} is running: stop it with \`${commandLine('down', dataFlag(dir))}\``,
    );
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-move-'));
  try {
    copyFileSync(file, path.join(directory, 'data.mdb'), constants.COPYFILE_FICLONE);
    const ports = { clock: new SystemClock(), turn: new SystemTurn() };
    const store = await LmdbStore.open({ ...ports, directory, incarnation: 'move-in' }).catch((error: Error) => {
      throw new Error(error.message.replace(directory, path.dirname(file)));
    });
    try {
      return await work({ store, info: await inspectCluster(dir, store) });
    } finally {
      await store.close();
    }
  } finally {
    rmSync(directory, { recursive: true });
  }
}

async function inspectCluster(directory: string, store: LmdbStore): Promise<OldClusterInfo> {
  const { apiPort, authorizationMode } = readPersistedMachine(directory) ?? {};
  const oldCluster = { directory, apiPort, authorizationMode };
  if (await isEncrypted(store)) return { ...oldCluster, isEncrypted: true, hasIdlePolicies: false, isOpen: false };
  const real = (await objectsOf(store, 'nodes')).filter((node) => !isSimulated(node)).map(({ metadata }) => metadata);
  const own =
    real.find(({ name }) => name === machineName()) ??
    real.find(({ labels }) => labels?.['node-role.kubernetes.io/control-plane'] !== undefined);
  const policies = await objectsOf(store, 'networkpolicies.networking.k8s.io');
  return {
    ...oldCluster,
    node: own?.name,
    isEncrypted: false,
    hasIdlePolicies: policies.length > 0 && (wasNetworkOff(directory) || (await ignoresNetworkPolicies(store))),
    isOpen: authorizationMode === 'AlwaysAllow',
  };
}

async function objectsOf(store: LmdbStore, type: string): Promise<readonly KubeObject[]> {
  const objects: KubeObject[] = [];
  for await (const page of store.load(type))
    for (const { bytes } of page) objects.push(JSON.parse(Buffer.from(bytes).toString()));
  return objects;
}
