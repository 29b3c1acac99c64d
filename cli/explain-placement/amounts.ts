/** Amounts of resources as people write them. */
import { quantityOfBytes, quantityOfMilli } from '../../schemas/meta/quantity.js';

const counted = new Set(['pods']);

/** Of cpu in thousandths, of others in whole units. */
export function amountText(resource: string, amount: number): string {
  if (resource === 'cpu') return quantityOfMilli(amount);
  const isBytes = resource === 'memory' || resource === 'ephemeral-storage' || resource.startsWith('hugepages-');
  return isBytes && !counted.has(resource) ? bytesText(amount) : String(amount);
}

const steps = [
  ['Gi', 2 ** 30],
  ['Mi', 2 ** 20],
  ['Ki', 2 ** 10],
] as const;

/** Exact where that is short, else to a tenth. */
function bytesText(bytes: number): string {
  for (const [unit, size] of steps) {
    if (bytes < size) continue;
    const amount = bytes / size;
    return `${Number.isInteger(amount) ? amount : amount.toFixed(1)}${unit}`;
  }
  return quantityOfBytes(bytes);
}

/** `cpu 500m, memory 1Gi`, or `nothing`. */
export function requestsText(asks: Readonly<Record<string, number>>): string {
  const requested = Object.entries(asks).filter(([, amount]) => amount > 0);
  return requested.map(([resource, amount]) => `${resource} ${amountText(resource, amount)}`).join(', ') || 'nothing';
}
