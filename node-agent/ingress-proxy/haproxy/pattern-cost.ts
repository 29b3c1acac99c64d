/**
 * Bounds the work between two of the steps that PCRE's match limit counts. Its JIT counts a repetition that ends, but
 * not one that fails, the rounds of a group, or backtracking into an alternative or an optional assertion.
 */

/** In characters read: `fixed + linear * n + square * n * n` for a text of length n. */
export type StepCost = readonly [fixed: number, linear: number, square: number];

interface Part {
  /** In how many ways it can match at one position without a counted step. */
  readonly ways: number;
  readonly cost: StepCost;
  /** It can read far, and then continue from where it began. */
  readonly canReread?: boolean | undefined;
  readonly isAssertion?: boolean;
}

/** A hundredth of a request's budget (lua/patterns.lua). */
const COST_MAX = 1e6;
/** As in PCRE. */
const DEPTH_MAX = 250;
/** More copies of a group become a loop, whose rounds count. */
const UNROLLED_MAX = 3;
/** Testing a Unicode property takes as long as reading this many characters. */
const PROPERTY_COST = 8;

const OPENING = /\((?:\?(?:<?[=!]|[>|]|P?<\w+>|[imnsJU^-]*:)|(?![*?]))/y;
const QUANTIFIER = /(?:[*+?]|\{[\d, ]+\})[+?]?/y;
const BACKREFERENCE = /\\[\dkX]|\\g(?![<'])|\(\?P=\w+\)/y;
const LONG_ESCAPE = /\\[oPpx]\{[\w ^&=:-]+\}|\\[Pp]\w/y;
const CHARACTER = /\(\?[imnsJU^-]+\)|\\Q(?!\\E).+?\\E|\\[^cgEKQ]|[^\\()[|]/y;
const CLASS_MEMBER = /\[:\^?[a-z]+:\]|\\[^cEQ]|(?!\[:[<>])[^\\\]]/y;
const LITERAL_START = /^[\w/-]{1,12}(?![*?{])/;

const add = (a: StepCost, b: StepCost): StepCost => [a[0] + b[0], a[1] + b[1], a[2] + b[2]];
const scale = ([a, b, c]: StepCost, factor: number): StepCost => [a * factor, b * factor, c * factor];
const EMPTY: Part = { ways: 1, cost: [1, 0, 0] };

const join = (a: Part, b: Part): Part => ({
  ways: a.ways * b.ways,
  cost: add(a.cost, b.cost),
  canReread: a.canReread || b.canReread,
});

/**
 * Returns undefined for a pattern that is malformed or far too costly, or uses recursion, conditions, verbs, comments
 * or extended mode.
 */
export function stepCostOf(pattern: string): StepCost | undefined {
  const reader = new PatternReader(pattern);
  const { ways, cost } = reader.alternatives(0);
  const total = scale(cost, ways);
  return reader.isComplete && total.every((term) => term <= COST_MAX) ? total : undefined;
}

/** Returns a text with which all paths that match begin, in any case. */
export function requiredPrefixOf(pattern: string): string | undefined {
  const inner = /^\(\?:(.*)\)\$$/.exec(pattern)?.[1] ?? pattern; // As the Gateway API's patterns are compiled.
  const reader = new PatternReader(inner);
  reader.sequence(0);
  return reader.isComplete ? /^\^?(\/[\w/-]+)(?![*?{])/.exec(inner)?.[1] : undefined;
}

function repeat({ ways, cost, canReread, isAssertion }: Part, quantifier: string): Part {
  const copies = (quantifier.match(/\d+/g) ?? []).reduce((max, bound) => Math.max(max, Number(bound)), 1);
  const isUnbounded = !/^(?:\?|\{\d+(?:,\d+)?\})/.test(quantifier);
  const rounds: StepCost = isUnbounded ? [0, cost[0], canReread ? cost[1] : 0] : [0, 0, 0];
  return {
    ways: (isAssertion ? ways + 1 : ways) ** Math.min(copies, UNROLLED_MAX),
    cost: add(scale(cost, copies), rounds),
    canReread,
  };
}

class PatternReader {
  #position = 0;
  #hasOpenPart = false;

  constructor(private readonly source: string) {}

  get isComplete(): boolean {
    return this.#position === this.source.length && !this.#hasOpenPart;
  }

  /** Two alternatives can both match only if the literal start of one begins with that of the other. */
  alternatives(depth: number): Part {
    const waysByStart = new Map<string, number>();
    const parts: Part[] = [];
    do {
      const start = LITERAL_START.exec(this.source.slice(this.#position))?.[0].toLowerCase() ?? '';
      parts.push(this.sequence(depth));
      waysByStart.set(start, (waysByStart.get(start) ?? 0) + parts.at(-1)!.ways);
    } while (this.#take(/\|/y));
    const waysOf = (start: string): number => (waysByStart.get(start) ?? 0) + (start ? waysOf(start.slice(0, -1)) : 0);
    const { cost, canReread } = parts.reduce(join);
    const ways = [...waysByStart.keys()].reduce((max, start) => Math.max(max, waysOf(start)), 1);
    return { ways, cost, canReread: canReread || parts.length > 1 };
  }

  sequence(depth: number): Part {
    let all = EMPTY;
    for (let atom = this.#atom(depth); atom; atom = this.#atom(depth)) {
      const quantifier = this.#take(QUANTIFIER);
      all = join(all, quantifier ? repeat(atom, quantifier) : atom);
    }
    return all;
  }

  #atom(depth: number): Part | undefined {
    const start = this.#position;
    const opening = depth < DEPTH_MAX && this.#take(OPENING);
    if (opening) {
      const inner = this.alternatives(depth + 1);
      if (!this.#take(/\)/y)) this.#hasOpenPart = true;
      return /[=!]/.test(opening) ? { ...inner, isAssertion: true, canReread: true } : inner;
    }
    if (this.#take(BACKREFERENCE)) return { ways: 1, cost: [PROPERTY_COST, PROPERTY_COST, 0] };
    if (this.#take(/\[\^?\]?/y)) {
      while (this.#take(CLASS_MEMBER));
      if (!this.#take(/\]/y)) this.#hasOpenPart = true;
    } else if (!this.#take(LONG_ESCAPE) && !this.#take(CHARACTER)) return undefined;
    const text = this.source.slice(start, this.#position);
    const properties = text.match(/\\p/gi)?.length ?? 0;
    return { ways: 1, cost: [text.startsWith('\\Q') ? text.length : 1 + PROPERTY_COST * properties, 0, 0] };
  }

  #take(token: RegExp): string | undefined {
    token.lastIndex = this.#position;
    const text = token.exec(this.source)?.[0];
    this.#position += text?.length ?? 0;
    return text;
  }
}
