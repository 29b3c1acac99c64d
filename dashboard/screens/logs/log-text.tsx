/** Shows the text of one log line. Colors become classes, and everything else becomes text nodes. */
import { Fragment, type ReactElement, type ReactNode, useState } from 'react';
import { parseStructuredLine, type StructuredLine } from '../../../schemas/dashboard/structured-line.js';
import { parseStyledText, stripEscapes } from '../../../schemas/dashboard/styled-text.js';
import { plural, visibleText } from '../../ui/text.js';
import './logs.css';

/** Laying out a line of a megabyte would block the page. Each click shows `MORE_CHARACTERS` more. */
const FIRST_CHARACTERS = 2_000;
const MORE_CHARACTERS = 20_000;
/** Enough for a JSON line with a stack trace. */
const JSON_CHARACTERS = 8_000;
const MARKS_MAX = 20;

interface LogTextProps {
  readonly text: string;
  /** Text to mark, in any case. */
  readonly highlight?: string;
  /** Shows JSON objects as they were written. */
  readonly isRaw?: boolean;
}

export function LogText({ text, highlight = '', isRaw }: LogTextProps): ReactElement {
  const [length, setLength] = useState(FIRST_CHARACTERS);
  const shown = text.slice(0, length).replace(/\r$/, '');
  const structured = isRaw || text.length > Math.max(length, JSON_CHARACTERS) ? undefined : parseStructuredLine(text);
  return (
    <span className="log-text">
      {structured ? <Fields line={structured} highlight={highlight} /> : styled(shown, highlight)}
      {!structured && text.length > length && (
        <button type="button" className="log-more" onClick={() => setLength(length + MORE_CHARACTERS)}>
          {plural(text.length - length, 'more character')}
        </button>
      )}
    </span>
  );
}

function styled(text: string, highlight: string): ReactNode {
  if (!text.includes('\x1b')) return marked(text, highlight);
  return parseStyledText(text).map(({ text: part, hue, isBold }, at) => (
    <span key={at} className={[hue && `ansi-${hue}`, isBold && 'ansi-bold'].filter(Boolean).join(' ') || undefined}>
      {marked(part, highlight)}
    </span>
  ));
}

function marked(text: string, highlight: string): ReactNode {
  const visible = visibleText(text);
  if (highlight === '') return visible;
  const parts = visible.split(new RegExp(`(${highlight.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')})`, 'i'));
  const rest = parts.splice(2 * MARKS_MAX).join('');
  return [...parts.map((part, at) => (at % 2 === 1 ? <mark key={at}>{part}</mark> : part)), rest];
}

function levelClass(level: string): string {
  if (/^(err|fatal|crit|panic|alert|emerg)/.test(level)) return 'ansi-red';
  return level.startsWith('warn') ? 'ansi-yellow' : 'ansi-gray';
}

function Fields({
  line: { level, message, fields },
  highlight,
}: {
  line: StructuredLine;
  highlight: string;
}): ReactElement {
  return (
    <>
      {level && <span className={levelClass(level)}>{visibleText(level).toUpperCase().padEnd(5)} </span>}
      {message && <>{styled(message, highlight)} </>}
      {fields.map(([name, value]) => (
        <Fragment key={name}>
          {' '}
          <span className="ansi-gray">{marked(name, highlight)}=</span>
          {marked(stripEscapes(value), highlight)}
        </Fragment>
      ))}
    </>
  );
}
