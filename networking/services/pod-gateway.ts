import { type IpRange, ipText } from '../../schemas/go/ip-address.js';

/**
 * Returns the pods' gateway address. It is dedicated to pods, so they are unaffected when the machine's own address
 * changes.
 */
export const gatewayOf = ({ family, base }: IpRange): string => ipText({ family, value: base + 1n });
