/** Asks the control-plane nodes what they agree on, and what each Redis holds. Needs neither the API nor a primary. */
import { SystemClock } from '../../runtime/process/clock.js';
import { type ControlPlaneNode, hasFailoverManagers } from '../../schemas/fleet/machines.js';
import { createEtcdRegister } from '../failover/create-etcd-register.js';
import { positionCommand } from '../failover/data-position.js';
import { MARK_KEY, parseRedisState } from '../failover/redis-state.js';
import type { DataPosition } from '../failover/view.js';
import type { ReadView } from '../failover/view-register.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { toFleetSource } from './etcd-members.js';
import { queryRedis } from './redis-command.js';
import type { StoreCopy, StoreSurvey } from './compare-copies.js';

/** Enough for the register to try each of three members. */
const READ_TRIES_MAX = 7;

export async function surveyStore(directory: FleetDirectory): Promise<StoreSurvey> {
  const read = hasFailoverManagers(directory.read()) ? await readView(directory) : undefined;
  const copies = await Promise.all(directory.read().controlMachines.map((node) => readCopy(directory, node)));
  return { view: read?.view, copies: copies.filter((copy) => copy !== undefined) };
}

/** Undefined if etcd has no quorum. */
async function readView(directory: FleetDirectory): Promise<ReadView | undefined> {
  const register = createEtcdRegister(toFleetSource(directory), new SystemClock());
  for (let tries = 0; tries < READ_TRIES_MAX; tries++) {
    const read = await register.read().catch(() => undefined);
    if (read) return read;
  }
  return undefined;
}

/** Undefined if that Redis does not respond, or is loading its data. */
async function readCopy(directory: FleetDirectory, node: ControlPlaneNode): Promise<StoreCopy | undefined> {
  const { cluster, machine } = directory.read();
  const query = (...args: readonly string[]): Promise<string> =>
    queryRedis(directory, node.name === machine ? '127.0.0.1' : node.address, args);
  try {
    const [info, mark, position] = await Promise.all([
      query('INFO', 'replication'),
      query('GET', MARK_KEY),
      query(...positionCommand(cluster)),
    ]);
    const state = parseRedisState(info, mark === '' ? null : mark, new Map());
    return {
      name: node.name,
      term: state.mark?.term ?? 0,
      position: JSON.parse(position) as DataPosition,
      isPrimary: state.role === 'master',
      hasReplica: /state=online/.test(info),
    };
  } catch {
    return undefined;
  }
}
