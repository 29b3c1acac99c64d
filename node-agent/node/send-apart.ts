/** Finds the items for which the control plane refuses a whole batch, so that they do not block the others. */
import { MessageTooLargeError } from '../../bus/bus.js';
import { BadRequestError } from '../../schemas/errors.js';

/** Sends the items, and the halves of each refused batch in order. Rejects with any error that is worth a retry. */
export async function sendApart<T>(
  items: T[],
  send: (some: T[]) => Promise<void>,
  onRefused: (item: T, cause: string) => void,
): Promise<void> {
  try {
    await send(items);
  } catch (error) {
    if (!(error instanceof BadRequestError || error instanceof MessageTooLargeError)) throw error;
    if (items.length === 1) return onRefused(items[0]!, error.message);
    const middle = items.length >> 1;
    await sendApart(items.slice(0, middle), send, onRefused);
    await sendApart(items.slice(middle), send, onRefused);
  }
}
