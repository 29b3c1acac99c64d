/** Checks the log lines that a node has sent. */
import type { FoundGap, FoundLine, NodeSearchItem } from '../../schemas/logs/log-search.js';

/** Returns a node's lines and gaps with its name, which the node itself cannot choose. Throws if they are malformed. */
export function stamp(node: string, items: readonly NodeSearchItem[]): (FoundLine | FoundGap)[] {
  return items
    .filter((item) => item.kind !== 'End')
    .map((item) => {
      const texts =
        item.kind === 'Line' ? [item.time, item.text] : item.kind === 'Gap' ? [item.since, item.until] : [0];
      if (texts.some((text) => typeof text !== 'string')) throw new Error('the node sent a malformed line');
      const { cluster: _, ...own } = item;
      return { ...own, node };
    });
}
