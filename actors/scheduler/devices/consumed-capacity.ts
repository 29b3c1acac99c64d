/** Computes how much of a device's capacity a request consumes. Pure. */
import type { ICapacityRequestPolicy, IDeviceCapacity } from '../../../schemas/api/resource-v1.js';
import { qualify } from '../../../schemas/kinds/devices/device-selector.js';
import { compareQuantities, nanosOfQuantity, quantityLike } from '../../../schemas/meta/quantity.js';
import type { Device } from './device-pool.js';

type Quantity = string | number;
export type Capacities = Readonly<Record<string, Quantity>>;

/** Returns the smallest amount that the policy allows and that covers the request, or undefined if there is none. */
function roundUp(requested: Quantity, { validValues, validRange }: ICapacityRequestPolicy): Quantity | undefined {
  if (validValues?.length) return validValues.find((value) => compareQuantities(requested, value) <= 0);
  if (!validRange) return requested;
  const { min, max, step = 0 } = validRange;
  const [above, stepNanos] = [nanosOfQuantity(requested) - nanosOfQuantity(min), nanosOfQuantity(step)];
  if (above <= 0n) return min;
  const steps = stepNanos > 0n ? (above + stepNanos - 1n) / stepNanos : undefined;
  const amount = steps === undefined ? requested : quantityLike(step, nanosOfQuantity(min) + steps * stepNanos);
  return max !== undefined && compareQuantities(amount, max) > 0 ? undefined : amount;
}

function amountOf(requested: Quantity | undefined, capacity: Partial<IDeviceCapacity>): Quantity | undefined {
  const { value = 0, requestPolicy = {} } = capacity;
  const amount = requested === undefined ? (requestPolicy.default ?? value) : roundUp(requested, requestPolicy);
  if (amount === undefined || compareQuantities(amount, 0) < 0) return undefined;
  return compareQuantities(amount, value) > 0 ? undefined : amount;
}

/**
 * Returns an amount for each capacity of the device, or undefined if even the unused device cannot satisfy the request.
 * A capacity that is not requested is consumed in full, unless its policy has a default.
 */
export function consumedCapacity(
  { spec, pool: { driver } }: Device,
  requests: Capacities = {},
): Capacities | undefined {
  const requested = new Map(Object.entries(requests).map(([name, amount]) => [qualify(name, driver), amount]));
  const consumed: [string, Quantity][] = [];
  for (const [name, capacity] of Object.entries(spec.capacity ?? {})) {
    const amount = amountOf(requested.get(qualify(name, driver)), capacity);
    if (amount === undefined) return undefined;
    consumed.push([name, String(amount)]);
    requested.delete(qualify(name, driver));
  }
  return requested.size === 0 ? Object.fromEntries(consumed) : undefined;
}

/** Whether the device has enough of each capacity for all these shares. */
export const fitsCapacity = ({ spec }: Device, shares: readonly (Capacities | undefined)[]): boolean =>
  Object.entries(spec.capacity ?? {}).every(([name, { value }]) => {
    const amounts = shares.map((share) => (share && Object.hasOwn(share, name) ? nanosOfQuantity(share[name]!) : 0n));
    return amounts.reduce((sum, amount) => sum + amount, 0n) <= nanosOfQuantity(value ?? 0);
  });
