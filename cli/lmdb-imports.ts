/** lmdb loads a msgpackr of its own, with a native module, to encode values. The store gives it bytes (`encoding: 'binary'`), so all that would only take memory and start-up time. */
import { registerHooks } from 'node:module';

const noEncoder = 'data:text/javascript,export const Encoder = undefined';

export function leavesOutLmdbsEncoder(): void {
  registerHooks({
    resolve(specifier, { parentURL }, next) {
      const isEncoder = specifier === 'msgpackr' && parentURL?.endsWith('/lmdb/index.js');
      return next(isEncoder ? noEncoder : specifier);
    },
  });
}
