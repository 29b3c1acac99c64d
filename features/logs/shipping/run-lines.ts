/** Converts what the archive holds of a run into what is sent to a sink. */
import { boundField, isLineTime, type LogSource, type ShippedLine } from '../../../schemas/log-sinks/log-batch.js';
import { LOG_ANNOTATION_PREFIX, type LogGap, type LogRecord, logTimeOf } from '../../../schemas/logs/log-run.js';
import { parseTime } from '../../../schemas/meta/time.js';
import type { ArchivedRun, LogBatch } from '../archive/log-archive.js';

const MULTILINE_ANNOTATION = `${LOG_ANNOTATION_PREFIX}multiline`;
/** How long the end of a stack trace is awaited. */
const MULTILINE_WAIT_MS = 2_000;
const JOINED_LENGTH_MAX = 256 * 1024;
/** Every document repeats the labels. Further ones are omitted. */
const LABELS_LENGTH_MAX = 8 * 1024;
/** About what a line's ID and time take. */
const LINE_OVERHEAD_BYTES = 48;
const CONTINUATION = /^(?:[ \t]|Caused by: )/;
const PYTHON_TRACEBACK = 'Traceback (most recent call last):';

export interface RunLines {
  readonly lines: readonly ShippedLine[];
  readonly bytes: number;
  readonly gaps: number;
  /** The cursor after these lines, or 0 if everything is held back. */
  readonly next: number;
  /** The last record is held back, because it may be a stack trace that continues. */
  readonly isHeld: boolean;
}

export interface LineLimits {
  readonly bytesMax: number;
  readonly linesMax: number;
  readonly nowMs: number;
}

/** Returns undefined for archived Events, which the control plane sends. */
export function sourceOf(run: ArchivedRun): LogSource | undefined {
  const { id, source, namespace, namespaceUid, pod, podUid, container, image, labels, owners } = run;
  if (source !== 'container') return source === 'system' ? { kind: 'system', id, container } : undefined;
  return { kind: source, id, namespace, namespaceUid, pod, podUid, container, image, labels, owner: owners?.at(-1) };
}

export function boundSource(source: LogSource): LogSource {
  let length = 0;
  const fitting = Object.entries(source.labels ?? {}).filter(
    ([key, value]) => (length += key.length + value.length + 8) <= LABELS_LENGTH_MAX,
  );
  const { image, owner } = source;
  return {
    ...source,
    ...(length > LABELS_LENGTH_MAX && { labels: Object.fromEntries(fitting) }),
    ...(image && { image: boundField(image) }),
    ...(owner && { owner: { kind: boundField(owner.kind), name: boundField(owner.name) } }),
  };
}

/** Takes the first lines of `read`: at least one, unless it is held back. A gap becomes a line that describes it. */
export function takeLines(run: ArchivedRun, read: LogBatch, { bytesMax, linesMax, nowMs }: LineLimits): RunLines {
  const isMultiline = run.annotations?.[MULTILINE_ANNOTATION] === 'true';
  const groups = isMultiline ? joinStackTraces(read.records) : read.records.map((record) => [record]);
  const last = read.records.at(-1);
  const isCut = read.next < run.endOffset;
  const isRecent = last !== undefined && Math.abs(nowMs - parseTime(last.time)) < MULTILINE_WAIT_MS;
  const isHeld = isMultiline && !isCut && !run.isComplete && isRecent;
  const available = groups.length - (isHeld || (isMultiline && isCut && groups.length > 1) ? 1 : 0);
  const lines: ShippedLine[] = [];
  let bytes = 0;
  while (lines.length < Math.min(available, linesMax) && bytes < bytesMax) {
    const line = toLine(groups[lines.length]!, nowMs);
    lines.push(line);
    bytes += Buffer.byteLength(line[3]) + LINE_OVERHEAD_BYTES;
  }
  if (isHeld && lines.length === 0) return { lines, bytes, gaps: 0, next: 0, isHeld };
  const rest = groups[lines.length]?.[0]?.offset;
  const gaps = read.gaps.filter(({ offset }) => rest === undefined || offset < rest);
  const taken = { bytes, gaps: gaps.length, next: rest ?? read.next, isHeld: isHeld && lines.length === available };
  return { ...taken, lines: gaps.length > 0 ? [toGapLine(gaps, lines[0]?.[1], nowMs), ...lines] : lines };
}

function joinStackTraces(records: readonly LogRecord[]): LogRecord[][] {
  const groups: LogRecord[][] = [];
  let length = 0;
  for (const record of records) {
    const group = groups.at(-1);
    const previous = group?.at(-1);
    length += record.text.length;
    // In Python, the exception follows the indented frames.
    const endsTraceback = group?.[0]?.text === PYTHON_TRACEBACK && CONTINUATION.test(previous?.text ?? '');
    const continues = previous?.stream === record.stream && (CONTINUATION.test(record.text) || endsTraceback);
    if (group && continues && length <= JOINED_LENGTH_MAX) group.push(record);
    else {
      groups.push([record]);
      length = record.text.length;
    }
  }
  return groups;
}

/** The ID includes the number of joined records, so that an engine never takes a longer version for a duplicate. */
function toLine(group: readonly LogRecord[], nowMs: number): ShippedLine {
  const { offset, time, stream, text } = group[0]!;
  const isJoined = group.length > 1;
  return [
    isJoined ? `${offset}+${group.length}` : String(offset),
    isLineTime(time) ? time : logTimeOf(nowMs),
    stream === 'stderr' ? 1 : 0,
    isJoined ? group.map((record) => record.text).join('\n') : text,
  ];
}

function toGapLine(gaps: readonly LogGap[], nextTime: string | undefined, nowMs: number): ShippedLine {
  const [first, last] = [gaps[0]!, gaps.at(-1)!];
  const reasons = [...new Set(gaps.map(({ reason }) => reason))].join(', ');
  const text = describeGap(first.since, last.until, reasons);
  return [`gap-${last.offset}`, nextTime ?? (isLineTime(last.until) ? last.until : logTimeOf(nowMs)), 1, text];
}

/** For a run that the archive has deleted as a whole. `sinceMs` is the time of its oldest undelivered line. */
export function toVanishedLine(run: ArchivedRun, sinceMs: number, nowMs: number): ShippedLine {
  const until = run.lastTime && isLineTime(run.lastTime) ? run.lastTime : logTimeOf(nowMs);
  const since = logTimeOf(sinceMs);
  return [
    `gap-${run.endOffset}`,
    until,
    1,
    describeGap(since < until ? since : until, until, 'the whole log was deleted'),
  ];
}

const describeGap = (since: string, until: string, reason: string): string =>
  `[troupe] lines between ${since} and ${until} were dropped before they were sent (${reason})`;
