/** Sends one request to several handlers in this process and collects their replies. */
import type { Ask, AskHandler, GatherReply } from './bus.js';
import type { BusClock } from './ports.js';

/**
 * Resolves when `expect` handlers, or all of them, have replied, or with the replies received so far when the budget
 * expires. Never rejects.
 */
export function gatherFrom(
  handlers: Iterable<AskHandler>,
  ask: Ask,
  expect: number,
  clock?: BusClock,
): Promise<readonly GatherReply[]> {
  return new Promise((resolve) => {
    const gathered: GatherReply[] = [];
    const targets = [...handlers];
    const wanted = Math.min(expect, targets.length);
    if (wanted === 0) return resolve(gathered);
    const timer = clock?.after(ask.budgetMs, () => resolve(gathered));
    const add = (reply: GatherReply) => {
      if (gathered.length >= wanted) return;
      gathered.push(reply);
      if (gathered.length === wanted) {
        timer?.cancel();
        resolve(gathered);
      }
    };
    for (const handler of targets) void callHandler(handler, ask).then(add);
  });
}

/** Calls the handler and returns its result or its error, whether that was thrown or rejected. */
export function callHandler(handler: AskHandler, ask: Ask): Promise<GatherReply> {
  return new Promise<unknown>((resolve) => resolve(handler(ask))).then(
    (answer): GatherReply => ({ kind: 'answer', answer }),
    (error: Error): GatherReply => ({ kind: 'refusal', error }),
  );
}
