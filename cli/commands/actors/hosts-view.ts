/** Formats the host reports for `troupe actors`: tables of hosts, actor types and long-lived actors. */
import type { HostsSnapshot } from '../../../schemas/chaos/actors-api.js';
import type { HostReport, RunningActorReport, ShardReport, TypeReport } from '../../../schemas/messages/admin.js';
import { isAgentAddress } from '../../../schemas/messages/agent-actor.js';
import { ageText } from '../../output/age-text.js';
import { columnsOf } from '../../../server/process/table.js';

const activeShownMax = 20;

interface OwnedShard extends ShardReport {
  readonly type: string;
  readonly kind: TypeReport['kind'];
  readonly host: string;
  /** The type's number of shards in the whole cluster. */
  readonly slots: number;
}

export function hostLines(snapshot: HostsSnapshot): string[] {
  const { reports } = snapshot;
  const shards = shardsOf(reports);
  return [
    ...columnsOf([hostHead, ...reports.map(hostRow), ...snapshot.silent.map(silentRow)]),
    '',
    ...columnsOf([typeHead, ...typeRows(snapshot, shards)]),
    ...activeActorLines(shards),
    ...agentLines(shards),
  ];
}

/** Formats one row per shard, with its owner and epoch. */
export function shardLines({ reports }: HostsSnapshot): string[] {
  const rows = shardsOf(reports).map(({ type, slot, host, storeGeneration, epoch, actors, waiting, restarts }) =>
    [`${type}#${slot}`, host, storeGeneration, epoch, actors, waiting, restarts].map(String),
  );
  return columnsOf([['SHARD', 'HOST', 'GENERATION', 'EPOCH', 'ACTORS', 'WAITING', 'RESTARTS'], ...rows]);
}

const hostHead = [
  'HOST',
  'LEASE',
  'UP',
  'SHARDS',
  'ACTORS',
  'WAITING',
  'COMMITS/S',
  'COMMITS',
  'CLAIMS',
  'LEASES LOST',
];

function hostRow(report: HostReport): string[] {
  const shards = report.types.flatMap((type) => type.shards);
  const actors = shards.reduce((sum, shard) => sum + shard.actors, 0);
  const { host, upMs, pending, commitsPerSecond, commits, claimed, leasesLost } = report;
  return [host, leaseText(report), ageText(upMs)].concat(
    [shards.length, actors, pending, commitsPerSecond, commits, claimed, leasesLost].map(String),
  );
}

function leaseText({ mayAct, isLeaving }: HostReport): string {
  if (isLeaving) return 'leaving';
  return mayAct ? 'held' : 'lost contact with the store';
}

const silentRow = (host: string): string[] => [host, 'held, not responding', ...Array.from({ length: 8 }, () => '?')];

const typeHead = ['TYPE', 'SHARDS', 'OWNERS', 'EPOCHS', 'ACTORS', 'WAITING', 'RESTARTS'];

function typeRows({ reports, silent }: HostsSnapshot, all: readonly OwnedShard[]): string[][] {
  const owned = Map.groupBy(all, ({ type }) => type);
  const types = new Map(reports.flatMap((report) => report.types.map(({ type, slots }) => [type, slots] as const)));
  return [...types].map(([type, slots]) => typeRow(type, slots, owned.get(type) ?? [], silent.length > 0));
}

function typeRow(type: string, slots: number, shards: readonly OwnedShard[], isPartial: boolean): string[] {
  const owned = new Set(shards.map(({ slot }) => slot)).size;
  const owners = [...Map.groupBy(shards, ({ host }) => host)].map(([host, { length }]) =>
    slots === 1 ? host : `${host}:${length}`,
  );
  const missing = owned < slots ? ` (${slots - owned} ${isPartial ? 'unknown' : 'without owner'})` : '';
  const sum = (of: (shard: ShardReport) => number) => String(shards.reduce((total, shard) => total + of(shard), 0));
  return [
    type,
    `${owned}/${slots}${missing}`,
    owners.sort().join(' ') || '<none>',
    range(shards.map(({ epoch }) => epoch)),
    sum(({ actors }) => actors),
    sum(({ waiting }) => waiting),
    sum(({ restarts }) => restarts),
  ];
}

/** Lists bidders, auctioneers, node-links and controllers, sorted by restarts and then by queue length. */
function activeActorLines(shards: readonly OwnedShard[]): string[] {
  const all = shards.flatMap(({ host, epoch, living: here }) => here.map((actor) => ({ ...actor, host, epoch })));
  const hosted = all.filter(({ address }) => !isAgentAddress(address));
  const live = [...Map.groupBy(hosted, ({ address, host }) => `${address} ${host}`).values()]
    .map((instances) => instances.reduce(mergeInstances))
    .sort((a, b) => b.restarts - a.restarts || b.waiting - a.waiting || (a.address < b.address ? -1 : 1));
  return shortTable(['ACTOR', 'HOST', 'EPOCH', 'WAITING', 'RESTARTS', 'LAST ERROR'], live.map(activeActorRow));
}

/** Those that are down come first, and then those with the most restarts. */
function agentLines(shards: readonly OwnedShard[]): string[] {
  const agents = shards.flatMap(({ living }) => living.filter(({ address }) => isAgentAddress(address)));
  const rank = ({ isDown }: RunningActorReport): number => (isDown ? 0 : 1);
  agents.sort((a, b) => rank(a) - rank(b) || b.restarts - a.restarts || (a.address < b.address ? -1 : 1));
  return shortTable(['AGENT', 'STATE', 'RESTARTS', 'LAST ERROR'], agents.map(agentRow));
}

function agentRow({ address, isDown, isUnkillable, restarts, lastError }: RunningActorReport): string[] {
  const running = isUnkillable ? 'running (earlier release)' : 'running';
  return [address, isDown ? 'down' : running, String(restarts), errorText(lastError)];
}

const errorText = (error: string | undefined): string => (error?.split('\n')[0] ?? '<none>').slice(0, 100);

function shortTable(head: string[], all: readonly string[][]): string[] {
  if (all.length === 0) return [];
  const rows = all.slice(0, activeShownMax);
  const more = all.length - rows.length;
  return ['', ...columnsOf([head, ...rows]), ...(more > 0 ? [`… and ${more} more; use -o json to see all`] : [])];
}

type ActiveActor = RunningActorReport & { readonly host: string; readonly epoch: number };

/** A controller gets one row for all its shards on a host. */
const mergeInstances = (a: ActiveActor, b: ActiveActor): ActiveActor => ({
  ...a,
  epoch: Math.max(a.epoch, b.epoch),
  waiting: a.waiting + b.waiting,
  restarts: Math.max(a.restarts, b.restarts),
  lastError: a.lastError ?? b.lastError,
});

function activeActorRow({ address, host, epoch, waiting, restarts, lastError }: ActiveActor): string[] {
  return [address, host, String(epoch), String(waiting), String(restarts), errorText(lastError)];
}

/**
 * Returns all shards, sorted by type and slot. A shard that two hosts claim appears twice; the higher epoch is current.
 */
function shardsOf(reports: readonly HostReport[]): OwnedShard[] {
  const orderOf = new Map(reports.flatMap(({ types }) => types.map(({ type }, i) => [type, i] as const)));
  return reports
    .flatMap(({ host, types }) =>
      types.flatMap(({ type, kind, slots, shards }) => shards.map((shard) => ({ ...shard, type, kind, host, slots }))),
    )
    .sort((a, b) => orderOf.get(a.type)! - orderOf.get(b.type)! || a.slot - b.slot);
}

function range(numbers: readonly number[]): string {
  if (numbers.length === 0) return '<none>';
  const [min, max] = [Math.min(...numbers), Math.max(...numbers)];
  return min === max ? String(min) : `${min}–${max}`;
}
