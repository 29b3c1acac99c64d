/** Describes what no backup has. Pure. */
import { type InventoryItem, labelOf } from '../../../../schemas/backups/inventory.js';

/** One line for each item that stays without a backup until the user acts. */
export const describeGaps = (items: readonly InventoryItem[]): string[] =>
  items
    .filter(({ state }) => state === 'Uncovered')
    .map((item) => `Not covered: ${labelOf(item)}: ${item.message}. To fix this, ${item.fix}.`);

export const countItems = (count: number): string => (count === 1 ? '1 item' : `${count} items`);
