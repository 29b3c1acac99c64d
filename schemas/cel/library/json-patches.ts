import { sameSizeCost } from './costs.js';
import type { Definition } from './overload.js';

export const jsonPatchFunctions: readonly Definition[] = [
  ['jsonpatch.escapeKey(string): string', ([key]) => key.replaceAll('~', '~0').replaceAll('/', '~1'), sameSizeCost],
];
