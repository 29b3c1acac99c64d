/**
 * Divides replicas among members one at a time, by the highest-averages method of Sainte-Laguë. Adding replicas never
 * takes one from a member, and removing never adds one. Pure.
 */
import { createHash } from 'node:crypto';

export interface Seat {
  readonly name: string;
  readonly replicas: number;
  readonly weight: number;
  /** The value of the spread label. All members are in one group if there is none. */
  readonly group: string;
  /** How many replicas it may gain or lose. */
  readonly limit: number;
}

/** Ranks the members differently for each workload, so that remainders favor none. */
export const tieBreakOf = (workload: string, member: string): number =>
  createHash('sha256').update(`${workload}/${member}`).digest().readUInt32BE();

interface Division {
  readonly seats: readonly Seat[];
  /** The workload's UID. */
  readonly workload: string;
  readonly count: number;
  /** Replicas are withheld for the groups that are missing from this number. */
  readonly minGroups?: number;
}

/** Returns the replicas that each member gains. They go to the group with the fewest replicas first. */
export const addReplicas = (division: Division): Map<string, number> => change(division, 1);

/** Returns the replicas that each member loses, in the reverse order of `addReplicas`. */
export const removeReplicas = (division: Division): Map<string, number> => change(division, -1);

function change({ seats, workload, count, minGroups = 0 }: Division, sign: 1 | -1): Map<string, number> {
  const groups = new Map<string, { load: number }>();
  const entries = seats.map((seat) => {
    const group = groups.get(seat.group) ?? { load: 0 };
    groups.set(seat.group, group);
    group.load += seat.replicas;
    return { seat, group, moved: 0, tieBreak: tieBreakOf(workload, seat.name) };
  });
  type Entry = (typeof entries)[number];
  const average = ({ seat, moved }: Entry) => seat.weight / (2 * (seat.replicas + sign * moved) + sign);
  const precedes = (a: Entry, b: Entry) =>
    sign * (b.group.load - a.group.load || average(a) - average(b) || a.tieBreak - b.tieBreak) > 0;
  let uncovered = minGroups - [...groups.values()].filter(({ load }) => load > 0).length;
  for (let left = count; left > 0; left--) {
    let best: Entry | undefined;
    for (const entry of entries) if (entry.moved < entry.seat.limit && (!best || precedes(entry, best))) best = entry;
    if (!best || (best.group.load > 0 && left <= uncovered)) break;
    if (best.group.load === 0) uncovered--;
    best.group.load += sign;
    best.moved++;
  }
  return new Map(entries.filter(({ moved }) => moved > 0).map(({ seat, moved }) => [seat.name, moved]));
}
