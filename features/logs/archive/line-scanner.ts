/** Finds the records of stored text that match a selection. Pure. */
import { Pattern } from '../../../schemas/cel/regex/pattern.js';
import { Meter } from '../../../schemas/cel/values/meter.js';
import type { ArchivedEvent, LogRecord } from '../../../schemas/logs/log-run.js';
import type { LogSelection } from '../../../schemas/logs/log-search.js';
import { compileScope } from '../../../schemas/messages/node-queries.js';
import {
  HEADER_BYTES,
  NEWLINE,
  PARTIAL,
  STDERR,
  STREAM_AT,
  TAG_AT,
  timeAt,
} from '../../../node-agent/log-files/cri-text.js';
import { requiredLiterals } from './required-literals.js';
import { tryParseJson } from '../../../schemas/meta/try-parse-json.js';

/** `offset` is that of the text's first byte in its run. */
export type LineScanner = (text: Buffer, offset: number) => LogRecord[];

/** Returns the position of the next candidate at or after `from`, or -1. */
type Finder = (from: number) => number;

/**
 * Bounds the time that a pattern may spend on building its automaton for one frame, to about a second. Matching with
 * the automaton is linear and free.
 */
const COST_MAX = 200_000;

class PatternMeter extends Meter {
  override charge(cost: number): void {
    this.cost += cost;
    if (this.cost > this.limit) throw new Error('the pattern is too expensive: use fewer or smaller repetitions');
  }
}

/** Throws PatternError. The scanner throws if the pattern is too expensive. */
export function compileScanner(selection: LogSelection | undefined): LineScanner {
  const { since, until, stream: wanted, pattern: source } = selection ?? {};
  const pattern = source ? Pattern.of(source) : undefined;
  const finderFor = compileFinder(source);
  const isVisible = selection?.source === 'events' ? compileEventFilter(selection) : undefined;
  return (bytes, offset) => {
    const records: LogRecord[] = [];
    const meter = new PatternMeter(COST_MAX);
    const find = finderFor?.(bytes);
    for (let end = 0; end < bytes.length;) {
      const hit = find ? find(end) : end;
      if (hit < 0) break;
      const start = hit === end ? end : bytes.lastIndexOf(NEWLINE, hit - 1) + 1;
      end = bytes.indexOf(NEWLINE, start) + 1 || bytes.length;
      const stream = bytes[start + STREAM_AT] === STDERR ? 'stderr' : 'stdout';
      if (wanted && wanted !== stream) continue;
      const time = timeAt(bytes, start);
      if ((since && time < since) || (until && time >= until)) continue;
      const text = bytes.toString('utf8', start + HEADER_BYTES, end - 1);
      // Before the pattern, whose cost would reveal something about other namespaces' Events.
      if (isVisible && !isVisible(text)) continue;
      // A terminal ends its lines with CR LF, and `$` must match there too.
      if (pattern && !pattern.test(text.endsWith('\r') ? text.slice(0, -1) : text, meter)) continue;
      const record: LogRecord = { offset: offset + start, time, stream, text };
      records.push(bytes[start + TAG_AT] === PARTIAL ? { ...record, isPartial: true } : record);
    }
    return records;
  };
}

function compileFinder(pattern: string | undefined): ((text: Buffer) => Finder) | undefined {
  const literals = pattern ? requiredLiterals(pattern) : undefined;
  if (!literals) return undefined;
  const encoded = literals.anyOf.map((literal) => Buffer.from(literal));
  if (encoded.length === 1 && !literals.ignoresCase) return (text) => (from) => text.indexOf(encoded[0]!, from);
  // A few short literals cannot make V8's engine backtrack.
  const escaped = encoded.map((bytes) => bytes.toString('hex').replaceAll(/../g, '\\x$&'));
  const regex = new RegExp(escaped.join('|'), literals.ignoresCase ? 'gi' : 'g');
  return (text) => {
    const characters = text.toString('latin1');
    return (from) => {
      regex.lastIndex = from;
      return regex.exec(characters)?.index ?? -1;
    };
  };
}

/** One run holds the Events of all namespaces, so each is checked against the user's scope. */
function compileEventFilter({ scope, owner, pods }: LogSelection): (text: string) => boolean {
  const isInScope = compileScope(scope);
  return (text) => {
    const event = parseEvent(text);
    if (!event || !isInScope({ ...event, pod: '' })) return false;
    const { kind, name } = event.object;
    if (owner && (owner.kind !== kind || owner.name !== name)) return false;
    return !pods || (kind === 'Pod' && pods.includes(name));
  };
}

/** Returns undefined for a line that a crash has cut off. */
export function parseEvent(text: string): ArchivedEvent | undefined {
  return tryParseJson(text) as ArchivedEvent | undefined;
}
