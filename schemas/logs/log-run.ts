/** What a node's log archive holds: runs, their records, and the gaps where records were lost. */

/** `container` is a container's output, `events` are Events, and `system` is the log of a Troupe process. */
export type LogSource = 'container' | 'events' | 'system';

/** One sequence of records: one run of a container, or one of Troupe's own log files. */
export interface LogRun {
  /** Unique on its node, and usable as a file name. For a container, its ID in the runtime. */
  readonly id: string;
  readonly source: LogSource;
  /** Empty unless the source is `container`, like `pod` and `podUid`. */
  readonly namespace: string;
  /** Absent until the control plane has acknowledged a status of the pod. */
  readonly namespaceUid?: string | undefined;
  readonly pod: string;
  readonly podUid: string;
  /** The container's name, or the name of the process that wrote the log. */
  readonly container: string;
  /** The container's restart count. */
  readonly attempt: number;
  readonly labels?: Readonly<Record<string, string>> | undefined;
  /** Only the pod's annotations that start with `LOG_ANNOTATION_PREFIX`. */
  readonly annotations?: Readonly<Record<string, string>> | undefined;
  /** The pod's controller, followed by that one's Deployment or CronJob if its name shows one. */
  readonly owners?: readonly LogOwner[] | undefined;
  readonly image?: string | undefined;
  readonly exit?: { readonly code: number; readonly reason: string } | undefined;
}

export const LOG_ANNOTATION_PREFIX = 'logs.troupe.dev/';

export interface LogOwner {
  readonly kind: string;
  readonly name: string;
}

/**
 * One line. `${run.id}:${offset}` identifies it for good: a restart of the agent does not change it. In a run of
 * `events`, the text is an `ArchivedEvent` as JSON.
 */
export interface LogRecord {
  readonly offset: number;
  /** RFC 3339 in UTC with nine fractional digits, so that times compare as strings. */
  readonly time: string;
  readonly stream: 'stdout' | 'stderr';
  /** Without the final newline. At most about 1 MiB. Invalid UTF-8 is replaced; control characters are not. */
  readonly text: string;
  /** The line was too long, or never finished. The stream's next record continues it. */
  readonly isPartial?: true;
}

/**
 * - `rotated`: the runtime deleted its files before the agent had read them.
 * - `budget`, `retention`, `disk-pressure`: the archive deleted them.
 * - `purged`: an administrator deleted them.
 * - `damaged`: the archive's file is unreadable.
 */
export type GapReason = 'rotated' | 'budget' | 'retention' | 'disk-pressure' | 'purged' | 'damaged';

/** Completes "The lines were …". */
export const gapCauses: Readonly<Record<GapReason, string>> = {
  rotated: 'deleted before the node agent could read them',
  budget: 'deleted to keep the archive within its size',
  retention: 'deleted because of their age',
  'disk-pressure': 'deleted under disk pressure',
  purged: 'purged by an administrator',
  damaged: 'unreadable on disk',
};

/** Lines that are missing before the record at `offset`. */
export interface LogGap {
  readonly offset: number;
  readonly reason: GapReason;
  readonly since: string;
  readonly until: string;
  /** Absent if unknown. For a gap at the start of a run, the count since the run began. */
  readonly lines?: number | undefined;
}

/** One state of a core/v1 Event. An Event that repeats is archived again with a higher count. */
export interface ArchivedEvent {
  readonly namespace: string;
  readonly namespaceUid?: string | undefined;
  readonly name: string;
  readonly uid: string;
  readonly type: string;
  readonly reason: string;
  readonly message: string;
  readonly count: number;
  /** The reporting component. */
  readonly component: string;
  readonly object: { readonly kind: string; readonly name: string; readonly uid?: string | undefined };
}

/** Formats milliseconds since the epoch as a record's time. */
export const logTimeOf = (ms: number): string => `${new Date(ms).toISOString().slice(0, 23)}000000Z`;
