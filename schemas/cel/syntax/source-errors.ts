export interface SourceError {
  /** The source offset, or -1 for an error that concerns the whole expression. */
  readonly at: number;
  readonly message: string;
}

const ERRORS_MAX = 100;
const LINE_MAX = 16_384;

/** Thrown by the parser at the first error from which it cannot recover. */
export class SyntaxFailure {
  constructor(readonly error: SourceError) {}
}

interface Position {
  readonly line: number;
  readonly column: number;
}

const NOWHERE: Position = { line: -1, column: 0 };

/** Formats errors in source order, each as `ERROR: <input>:1:5: message` followed by the source line and a caret. */
export function describeErrors(text: string, errors: readonly SourceError[]): string {
  const lines = text.split('\n');
  const placed = errors.slice(0, ERRORS_MAX).map((error) => ({ ...error, ...positionOf(text, error.at) }));
  placed.sort((a, b) => a.line - b.line || a.column - b.column);
  const shown = placed.map((error) => describe(lines[error.line - 1], error));
  if (errors.length > ERRORS_MAX) shown.push(`${errors.length - ERRORS_MAX} more errors were truncated`);
  return shown.join('\n');
}

function positionOf(text: string, at: number): Position {
  if (at < 0) return NOWHERE;
  const lineStart = text.lastIndexOf('\n', at - 1) + 1;
  let line = 1;
  for (let i = text.indexOf('\n'); i >= 0 && i < at; i = text.indexOf('\n', i + 1)) line++;
  return { line, column: Array.from(text.slice(at === 0 ? 0 : lineStart, at)).length };
}

function describe(line: string | undefined, { message, ...position }: Position & { message: string }): string {
  const head = `ERROR: <input>:${position.line}:${position.column + 1}: ${message}`;
  if (line === undefined || line.length > LINE_MAX) return head;
  const characters = Array.from(line.replaceAll('\t', ' '));
  const wide = (character: string | undefined) => character !== undefined && character > '\x7f';
  const dots = characters.slice(0, position.column).map((character) => (wide(character) ? '．' : '.'));
  return `${head}\n | ${characters.join('')}\n | ${dots.join('')}${wide(characters[position.column]) ? '＾' : '^'}`;
}
