import { type IpRange, ipText, sizeOf } from '../../schemas/go/ip-address.js';

/**
 * Returns the pods' gateway address. It is dedicated to pods, so they are unaffected when the machine's own address
 * changes.
 */
export const gatewayOf = ({ family, base }: IpRange): string => ipText({ family, value: base + 1n });

/** Pods get this address last, so that other nodes can probe whether the node forwards packets to its pod range. */
export const lastPodAddressOf = (range: IpRange): string =>
  ipText({ family: range.family, value: range.base + sizeOf(range) - 2n });
