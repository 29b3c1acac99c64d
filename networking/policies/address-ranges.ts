/** Converts ipBlocks to disjoint address ranges. Exceptions are cut out, because a node's rules cannot express them. */
import { type IpFamily, ipText, parseIpRange, sizeOf } from '../../schemas/go/ip-address.js';

export interface IpBlock {
  readonly cidr: string;
  readonly except?: readonly string[] | undefined;
}

interface Span {
  readonly family: IpFamily;
  readonly first: bigint;
  readonly last: bigint;
}

/**
 * Returns sorted ranges such as `10.0.0.0-10.0.0.255`. An address that one block excludes may be included by another.
 */
export function rangesOf(blocks: readonly IpBlock[]): readonly string[] {
  return mergeSpans(blocks.flatMap(spansOf)).map(
    ({ family, first, last }) => `${ipText({ family, value: first })}-${ipText({ family, value: last })}`,
  );
}

function spansOf({ cidr, except = [] }: IpBlock): readonly Span[] {
  const spans = [...spanOf(cidr)];
  // The holes are sorted, so each can affect only the last span.
  for (const hole of mergeSpans(except.flatMap(spanOf)))
    if (spans.length > 0) spans.push(...without(spans.pop()!, hole));
  return spans;
}

function spanOf(cidr: string): readonly Span[] {
  const range = parseIpRange(cidr);
  return range ? [{ family: range.family, first: range.base, last: range.base + sizeOf(range) - 1n }] : [];
}

function without(span: Span, hole: Span): readonly Span[] {
  if (hole.family !== span.family || hole.last < span.first || hole.first > span.last) return [span];
  const rest = [
    { ...span, last: hole.first - 1n },
    { ...span, first: hole.last + 1n },
  ];
  return rest.filter(({ first, last }) => first <= last);
}

function mergeSpans(spans: readonly Span[]): readonly Span[] {
  const result: Span[] = [];
  for (const span of spans.toSorted(inOrder)) {
    const before = result.at(-1);
    if (before?.family !== span.family || span.first > before.last + 1n) result.push(span);
    else if (span.last > before.last) result[result.length - 1] = { ...before, last: span.last };
  }
  return result;
}

const inOrder = (a: Span, b: Span): number =>
  a.family === b.family ? Number(a.first > b.first) - Number(a.first < b.first) : a.family < b.family ? -1 : 1;
