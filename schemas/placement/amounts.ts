/** Formats resource quantities for display. */
import { quantityOfBytes, quantityOfMilli } from '../meta/quantity.js';

const countedResources = new Set(['pods']);

/** `amount` is in millicores for CPU, and in base units for other resources. */
export function amountText(resource: string, amount: number): string {
  if (resource === 'cpu') return quantityOfMilli(amount);
  const isBytes = resource === 'memory' || resource === 'ephemeral-storage' || resource.startsWith('hugepages-');
  return isBytes && !countedResources.has(resource) ? bytesText(amount) : String(amount);
}

const steps = [
  ['Gi', 2 ** 30],
  ['Mi', 2 ** 20],
  ['Ki', 2 ** 10],
] as const;

/** Uses the largest binary unit that fits, rounded to one decimal if necessary. */
function bytesText(bytes: number): string {
  for (const [unit, size] of steps) {
    if (bytes < size) continue;
    const amount = bytes / size;
    return `${Number.isInteger(amount) ? amount : amount.toFixed(1)}${unit}`;
  }
  return quantityOfBytes(bytes);
}

/** Returns, for example, `cpu 500m, memory 1Gi`, or `nothing`. */
export function requestsText(asks: Readonly<Record<string, number>>): string {
  const requested = Object.entries(asks).filter(([, amount]) => amount > 0);
  return requested.map(([resource, amount]) => `${resource} ${amountText(resource, amount)}`).join(', ') || 'nothing';
}
