import { foldCase } from './case-folding.js';
import { negated, rangeSet } from './character-set.js';
import { parseEscapedCharacter, parseNamedClass, parseClass } from './parse-class.js';
import { applyFlagChange, type Flags, parseFlagsGroup } from './parse-flags.js';
import { Reader } from './reader.js';
import { Repetitions } from './repetitions.js';
import { type Assertion, DEPTH_MAX, PatternError, type Regex } from './syntax.js';

const escapedAssertions: Readonly<Record<string, Assertion>> = {
  A: 'text start',
  z: 'text end',
  b: 'word edge',
  B: 'no word edge',
};

/** Parsing takes memory for each character before the size of the program is known. */
const TEXT_MAX = 200_000;

const anyCharacter = rangeSet([[0, 0x10ffff]]);
const newline = rangeSet([[10, 10]]);

/** Parses RE2 syntax as accepted by Go's regexp package. Throws PatternError. */
export function parseRegex(text: string): Regex {
  if (text.length > TEXT_MAX) throw new PatternError('expression too large', `${text.slice(0, 100)}…`);
  const parser = new Parser(new Reader(text));
  const regex = parser.choice({ i: false, m: false, s: false, U: false }, 0);
  if (parser.reader.at < text.length) throw new PatternError('unexpected )', text);
  return regex;
}

class Parser {
  private readonly repetitions: Repetitions;

  constructor(readonly reader: Reader) {
    this.repetitions = new Repetitions(reader);
  }

  choice(outer: Flags, depth: number): Regex {
    const { reader, repetitions } = this;
    if (depth > DEPTH_MAX) throw new PatternError('expression nests too deeply', reader.text);
    let flags = outer;
    const sequences: Regex[][] = [[]];
    while (reader.at < reader.text.length && reader.text[reader.at] !== ')') {
      const sequence = sequences.at(-1)!;
      if (repetitions.apply(sequence, flags.U)) continue;
      if (reader.take(/\|/y)) sequences.push([]);
      else if (reader.text.startsWith('(?', reader.at)) {
        const { isGroup, ...change } = parseFlagsGroup(reader);
        if (isGroup) sequence.push(this.group(applyFlagChange(flags, change), depth));
        else flags = applyFlagChange(flags, change); // Applies to the rest of this group.
      } else this.piece(sequence, flags, depth);
    }
    return repetitions.joined(sequences);
  }

  private piece(sequence: Regex[], flags: Flags, depth: number): void {
    const quoted = this.reader.take(/\\Q(.*?)(?:\\E|$)/sy);
    if (!quoted) sequence.push(this.atom(flags, depth));
    else for (const character of quoted[1]!) sequence.push(literal(character.codePointAt(0)!, flags));
  }

  private atom(flags: Flags, depth: number): Regex {
    const { reader } = this;
    if (reader.take(/\(/y)) return this.group(flags, depth);
    if (reader.text[reader.at] === '[') return { kind: 'set', set: parseClass(reader, flags.i) };
    if (reader.text[reader.at] === '\\') return this.escape(flags);
    const character = reader.take(/./suy)![0];
    if (character === '.') return { kind: 'set', set: flags.s ? anyCharacter : negated(newline) };
    if (character === '^') return { kind: 'assertion', assertion: flags.m ? 'line start' : 'text start' };
    if (character === '$') return { kind: 'assertion', assertion: flags.m ? 'line end' : 'text end' };
    return literal(character.codePointAt(0)!, flags);
  }

  /** Parses a group whose opener has been consumed. */
  private group(flags: Flags, depth: number): Regex {
    const inner = this.choice(flags, depth + 1);
    if (!this.reader.take(/\)/y)) throw new PatternError('missing closing )', this.reader.text);
    return inner;
  }

  private escape(flags: Flags): Regex {
    const assertion = this.reader.take(/\\([AzbB])/y);
    if (assertion) return { kind: 'assertion', assertion: escapedAssertions[assertion[1]!]! };
    const set = parseNamedClass(this.reader, flags.i);
    return set ? { kind: 'set', set } : literal(parseEscapedCharacter(this.reader), flags);
  }
}

function literal(code: number, flags: Flags): Regex {
  const set = rangeSet([[code, code]]);
  return { kind: 'set', set: flags.i ? foldCase(set) : set };
}
