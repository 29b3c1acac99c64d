/** Parses the interface counters of a network namespace (`/proc/PID/net/dev`). Pure. */
import type { NetworkTraffic, PacketCounts } from './usage.js';

/** Skips the loopback and the host side of container networks, whose traffic is counted elsewhere. */
const LEFT_OUT = /^(lo$|veth|docker|br-)/;

export function networkOf(text: string): NetworkTraffic[] {
  return text.split('\n').flatMap((line) => {
    const [, name, numbers = ''] = /^\s*([^\s:]+):\s*(.*)$/.exec(line) ?? [];
    if (name === undefined || LEFT_OUT.test(name)) return [];
    const values = numbers.split(/\s+/).map(Number);
    return [{ name, received: countsOf(values, 0), sent: countsOf(values, 8) }];
  });
}

const countsOf = (values: readonly number[], first: number): PacketCounts => ({
  bytes: values[first] ?? 0,
  packets: values[first + 1] ?? 0,
  errors: values[first + 2] ?? 0,
  dropped: values[first + 3] ?? 0,
});
