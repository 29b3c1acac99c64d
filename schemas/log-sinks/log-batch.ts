/** Log lines on their way to a sink, and the messages between agents and node links that carry them. */
import type { LogSelection, SinkCredentials, SinkTarget } from './log-sink.js';

/** The fields of a Kubernetes Event, apart from its message. */
export interface EventFacts {
  readonly uid: string;
  readonly type: string;
  readonly reason: string;
  readonly count: number;
  readonly reporter: string;
  readonly object: { readonly kind: string; readonly name: string; readonly uid: string };
}

/** What wrote a stream of lines: one run of a container, one of Troupe's processes, or an Event. */
export interface LogSource {
  readonly kind: 'container' | 'system' | 'event';
  /** Unique on its node. */
  readonly id: string;
  readonly namespace?: string | undefined;
  readonly namespaceUid?: string | undefined;
  readonly pod?: string | undefined;
  readonly podUid?: string | undefined;
  /** The name of the container, or the role of the process. */
  readonly container?: string | undefined;
  readonly image?: string | undefined;
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly owner?: { readonly kind: string; readonly name: string } | undefined;
  readonly event?: EventFacts;
}

/** `id` is unique in its source, and the same each time the line is sent. `time` is RFC 3339 in UTC. */
export type ShippedLine = readonly [id: string, time: string, isStderr: 0 | 1, text: string];

export interface LogStream {
  readonly source: LogSource;
  /** Oldest first. */
  readonly lines: readonly ShippedLine[];
}

export interface LogBatch {
  /** The control plane takes it from the authenticated sender, never from a message. Absent for Events. */
  readonly node?: string;
  readonly streams: readonly LogStream[];
}

export const batchLimits = {
  /** Encoding this much text for an engine occupies a host for a few tens of milliseconds. */
  textBytesMax: 512 * 1024,
  /** Fits a full batch and one more line of 1 MiB, even if JSON escapes every character. */
  jsonBytesMax: 12 * 1024 * 1024,
  linesMax: 8_192,
  streamsMax: 256,
} as const;

export const failureReasons = [
  'InvalidSpec',
  'SecretNotFound',
  'Unauthorized',
  'Unreachable',
  'Throttled',
  'EngineError',
] as const;

export interface SinkFailure {
  readonly kind: 'failed';
  readonly reason: (typeof failureReasons)[number];
  readonly message: string;
}

/** The engine has stored or finally rejected every line. */
export interface Delivered {
  readonly kind: 'delivered';
  readonly lines: number;
  /** Lines that the engine accepted only without their labels and parsed JSON. Included in `lines`. */
  readonly simplified: number;
  readonly rejected: number;
  readonly lastRejection?: string | undefined;
}

/** After a failure, the whole batch must be sent again. */
export type SendResult = Delivered | SinkFailure;

/** A node's undelivered lines, at the time when it sends a batch. */
export interface Backlog {
  /** The age of the oldest one, by the node's clock. */
  readonly lagMs: number;
  readonly batchBytes: number;
  /** Not in this batch. */
  readonly remainingBytes: number;
  /** The places where lines were dropped from the node's archive before they were sent, since the last delivered batch. */
  readonly gaps: number;
}

export interface ShipLogs {
  /** The UID of the LogSink. */
  readonly sink: string;
  readonly backlog: Backlog;
  /** `LogStream[]` as JSON, compressed with zstd. Absent if the node sends directly. */
  readonly streams?: Uint8Array;
  /** The result of a batch that the node has sent directly. */
  readonly result?: SendResult;
}

/** `busy` means that the host is sending other nodes' batches. Engines' messages stay in the control plane. */
export interface ShipLogsReply {
  readonly kind: 'delivered' | 'failed' | 'busy';
}

/** A sink as agents know it. */
export interface NodeSink extends LogSelection {
  readonly uid: string;
  readonly name: string;
  readonly maxBytesPerSecond: number;
  /** Only if nodes send directly. */
  readonly direct?: { readonly target: SinkTarget; readonly credentials: SinkCredentials };
}

/** Host → hosts: the result of one batch, for the sink's status. */
export interface SinkReport {
  readonly sink: string;
  /** Absent for Events. */
  readonly node?: string;
  readonly backlog: Backlog;
  readonly result: SendResult;
}

/** Matches the times that engines accept as `date_nanos`: from 1970 to the year 2199. */
const TIME = /^(?:19[7-9]|2[01]\d)\d-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{1,9})?Z$/;

export const isLineTime = (text: string): boolean => TIME.test(text);

const FIELD_LENGTH_MAX = 1_024;

/** For a source's fields that are free text. A host or an engine would refuse the whole batch for one of them. */
export const boundField = (text: string): string => text.slice(0, FIELD_LENGTH_MAX).toWellFormed();
