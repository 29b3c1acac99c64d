/** The log search API (docs/operations/logs.md): what a gateway asks nodes for, and what clients receive. */
import type { NodeFailure, PodScope } from '../messages/node-queries.js';
import type { GapReason, LogOwner, LogSource } from './log-run.js';

/** Selects runs. All given conditions must hold. */
export interface RunSelector {
  readonly source: LogSource;
  readonly scope: PodScope;
  /** Any of these pod names. */
  readonly pods?: readonly string[] | undefined;
  readonly podUid?: string | undefined;
  readonly owner?: LogOwner | undefined;
  readonly labelSelector?: string | undefined;
  readonly container?: string | undefined;
  readonly attempt?: number | undefined;
}

/** Selects lines. Times are in the format of records; `since` is inclusive and `until` is exclusive. */
export interface LineFilter {
  readonly since?: string | undefined;
  readonly until?: string | undefined;
  /** In RE2 syntax. */
  readonly pattern?: string | undefined;
  readonly stream?: 'stdout' | 'stderr' | undefined;
}

export type LogSelection = RunSelector & LineFilter;

/** The request of the node query `logs`. */
export type LogQuery = LogSelection & {
  /** The number of newest lines to return. Absent for all lines, run by run. */
  readonly tail?: number | undefined;
  /** With `history`, the reply leaves the newest lines to a second query with `live`, which never ends. */
  readonly follow?: 'history' | 'live' | undefined;
  readonly timeoutMs: number;
};

interface Origin {
  /** Set by the gateway. */
  readonly node: string;
  /** The member, in a federated namespace of a hub. */
  readonly cluster?: string | undefined;
  readonly namespace: string;
  readonly pod: string;
  readonly podUid: string;
  readonly container: string;
  readonly attempt: number;
}

export interface FoundLine extends Origin {
  readonly kind: 'Line';
  readonly time: string;
  readonly stream: 'stdout' | 'stderr';
  readonly text: string;
  readonly isPartial?: true;
}

export interface FoundGap extends Origin {
  readonly kind: 'Gap';
  readonly reason: GapReason;
  readonly since: string;
  readonly until: string;
  readonly lines?: number | undefined;
}

/** Ends the search of the past. Without it, a response is incomplete. */
export interface SearchSummary {
  readonly kind: 'Summary';
  readonly nodes: number;
  readonly failedNodes: number;
  readonly lines: number;
  /** Older lines may match too, beyond the limit on lines or bytes. */
  readonly isTruncated: boolean;
}

/** One line of a response. */
export type SearchItem = FoundLine | FoundGap | ({ readonly kind: 'NodeFailure' } & NodeFailure) | SearchSummary;

/** One line of a node's reply. `End.time` is where a query with `follow: 'live'` continues. */
export type NodeSearchItem =
  | Omit<FoundLine, 'node'>
  | Omit<FoundGap, 'node'>
  | { readonly kind: 'End'; readonly time: string; readonly isTruncated: boolean };

/** A node's reply to the query `purge-logs`, whose request is a `RunSelector`. */
export interface PurgeCount {
  readonly runs: number;
  readonly lines: number;
}

export interface PurgeResult extends PurgeCount {
  readonly nodes: number;
  readonly failures: readonly NodeFailure[];
}

export const searchLimits = {
  tailDefault: 1_000,
  /** A node and the gateway each hold the lines in memory to sort them, up to this many lines and characters. */
  tailMax: 100_000,
  tailCharactersMax: 16 * 1024 ** 2,
  /** Gaps beyond this are left out of a sorted response. */
  gapsMax: 1_000,
  patternLengthMax: 1_000,
  timeoutSecondsDefault: 30,
  timeoutSecondsMax: 3_600,
} as const;
