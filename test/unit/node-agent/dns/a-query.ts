/** Builds DNS queries in wire format. */
import { recordTypes } from '../../../../node-agent/dns/message-format.js';

interface QueryOptions {
  readonly id?: number;
  /** The UDP payload size that an EDNS client advertises. */
  readonly edns?: number;
}

export function aQuery(name: string, type: keyof typeof recordTypes, { id = 1, edns }: QueryOptions = {}): Buffer {
  const labels = name === '' ? [] : name.split('.');
  const words = (...some: readonly number[]) => Buffer.from(some.flatMap((word) => [word >> 8, word & 255]));
  return Buffer.concat([
    words(id, 0x0100, 1, 0, 0, edns === undefined ? 0 : 1),
    ...labels.map((label) => Buffer.from(`${String.fromCharCode(label.length)}${label}`, 'latin1')),
    Buffer.from([0]),
    words(recordTypes[type], 1),
    ...(edns === undefined ? [] : [Buffer.from([0]), words(recordTypes.OPT, edns, 0, 0, 0)]),
  ]);
}
