import type { Reader } from './reader.js';
import { PatternError, REPEAT_MAX, type Regex } from './syntax.js';

/** Any other use of a brace, such as `{,2}` or `{01}`, is a literal. */
const REPETITION = /([*+?])|\{(0|[1-9]\d*)(?:(,)(0|[1-9]\d*)?)?\}/y;

/** Parses repetition operators, and limits the product of nested repeat counts. */
export class Repetitions {
  /** The source range of the last repetition operator. */
  private last = { from: -1, end: -1 };
  /** The product of the nested repeat counts inside each node; 1 if absent. */
  private readonly copies = new WeakMap<Regex, number>();

  constructor(private readonly reader: Reader) {}

  /** If a repetition operator follows, consumes it and applies it to the last node of `sequence`. */
  apply(sequence: Regex[], isLazy: boolean): boolean {
    const { reader } = this;
    const from = reader.at;
    const found = reader.take(REPETITION);
    if (!found) return false;
    const [whole, operator] = found;
    const { min, max } = timesOf(found);
    if (min > REPEAT_MAX || max < min || (max > REPEAT_MAX && max < Infinity))
      throw new PatternError('invalid repeat count', whole);
    const isOpposite = reader.take(/\?/y) !== null;
    const text = reader.text.slice(from, reader.at);
    if (this.last.end === from)
      throw new PatternError('invalid nested repetition operator', reader.text.slice(this.last.from, reader.at));
    const part = sequence.pop();
    if (!part) throw new PatternError('missing argument to repetition operator', text);
    const repeat: Regex = { kind: 'repeat', part, min, max, lazy: isOpposite !== isLazy };
    const times = operator ? 1 : max === Infinity ? Math.max(1, min) : max;
    const copies = this.copiesOf(part) * times;
    if (!operator && max >= 2 && copies > REPEAT_MAX) throw new PatternError('invalid repeat count', text);
    this.copies.set(repeat, copies);
    this.last = { from, end: reader.at };
    sequence.push(repeat);
    return true;
  }

  /** Combines alternatives into one node. */
  joined(sequences: readonly Regex[][]): Regex {
    const parts = sequences.map((inner): Regex => ({ kind: 'sequence', parts: inner }));
    const regex: Regex = parts.length === 1 ? parts[0]! : { kind: 'choice', parts };
    const copies = sequences.flat().reduce((max, part) => Math.max(max, this.copiesOf(part)), 1);
    this.copies.set(regex, copies);
    return regex;
  }

  private copiesOf(part: Regex): number {
    return this.copies.get(part) ?? 1;
  }
}

function timesOf([, operator, low, comma, high]: RegExpExecArray): { min: number; max: number } {
  if (operator) return { min: operator === '+' ? 1 : 0, max: operator === '?' ? 1 : Infinity };
  const min = Number(low);
  return { min, max: comma ? (high ? Number(high) : Infinity) : min };
}
