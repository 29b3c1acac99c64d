/** The name of the Lease that a command holds while it changes a stack. */
import { uniqueName } from './object-names.js';
import { toLabelValue } from './stack-labels.js';

/** The dashboard knows a stack only by its label. */
export const lockName = (stack: string): string => `stack.${uniqueName(toLabelValue(stack))}`;
