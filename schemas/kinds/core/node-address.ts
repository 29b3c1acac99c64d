/** The address of a Node's machine. */
import type { Node } from '../../meta/object.js';

export const internalAddressOf = ({ status }: Node): string | undefined =>
  status?.addresses?.find(({ type }) => type === 'InternalIP')?.address;
