import type { CharacterSet } from './character-set.js';

export type Assertion = 'text start' | 'text end' | 'line start' | 'line end' | 'word edge' | 'no word edge';

/** A parsed pattern. Groups do not capture, because CEL never reads captures. */
export type Regex =
  | { readonly kind: 'set'; readonly set: CharacterSet }
  | { readonly kind: 'assertion'; readonly assertion: Assertion }
  | { readonly kind: 'sequence'; readonly parts: readonly Regex[] }
  | { readonly kind: 'choice'; readonly parts: readonly Regex[] }
  | {
      readonly kind: 'repeat';
      readonly part: Regex;
      readonly min: number;
      readonly max: number;
      readonly lazy: boolean;
    };

/** An invalid RE2 pattern. The message matches Go's. */
export class PatternError extends Error {
  constructor(reason: string, where: string) {
    super(`error parsing regexp: ${reason}: \`${where}\``);
  }
}

/** Also limits the product of nested repeat counts. */
export const REPEAT_MAX = 1000;
/** Go's own limit. */
export const DEPTH_MAX = 1000;
