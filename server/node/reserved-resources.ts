/** The resources of a node that are not allocatable to pods. */
import { leastOf, type Threshold } from '../../node-agent/housekeeping/thresholds.js';
import { amountsOf } from '../../schemas/kinds/pod/pod-requests.js';

type Quantities = Readonly<Record<string, string>>;

const RESERVABLE: readonly string[] = ['cpu', 'memory', 'ephemeral-storage'];

/** Parses `cpu=500m,memory=1Gi` into quantities by resource name. Throws on invalid input. */
export function parseSystemReserved(text: string): Quantities {
  const entries = text.split(',').map((pair): [string, string] => {
    const [name = '', quantity = ''] = pair.split('=').map((part) => part.trim());
    if (RESERVABLE.includes(name) && isAmount(name, quantity)) return [name, quantity];
    throw new Error(
      `--system-reserved: invalid value ${JSON.stringify(pair)}; use NAME=QUANTITY, such as memory=1Gi, with one of ${RESERVABLE.join(', ')}`,
    );
  });
  return Object.fromEntries(entries);
}

function isAmount(name: string, quantity: string): boolean {
  try {
    return quantity !== '' && amountsOf({ [name]: quantity })[name]! >= 0;
  } catch {
    return false;
  }
}

/**
 * Adds the eviction thresholds to the requested reservation, because pods that used that memory or disk would be
 * evicted.
 */
export function reservedOf(
  whole: { readonly memoryBytes: number; readonly diskBytes: number },
  thresholds: readonly Threshold[],
  requested: Quantities = {},
): Quantities {
  const { memory = 0, 'ephemeral-storage': disk = 0, ...others } = amountsOf(requested);
  const thresholdBytes = (wanted: Threshold['signal'], capacity: number) =>
    thresholds
      .filter(({ signal }) => signal === wanted)
      .reduce((sum, threshold) => sum + leastOf(threshold, capacity), 0);
  return {
    ...(others['cpu'] ? { cpu: `${others['cpu']}m` } : {}),
    memory: String(memory + thresholdBytes('memory.available', whole.memoryBytes)),
    'ephemeral-storage': String(disk + thresholdBytes('nodefs.available', whole.diskBytes)),
  };
}
