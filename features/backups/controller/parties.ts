/** The rule that keeps one namespace or one node from holding all places of a queue. Pure. */

/** Those who can make a piece of work last. */
export interface Parties {
  readonly namespace: string;
  readonly nodes: readonly string[];
}

/**
 * Whether all holders depend on one namespace or node on which the waiter does not. The waiter may then exceed the
 * queue's limit. Once it is a holder too, that namespace or node opens no further place, so the excess is small.
 */
export function isHeldByOther(holders: readonly Parties[], waiter: Parties): boolean {
  const [first] = holders;
  if (!first) return false;
  if (first.namespace !== waiter.namespace && holders.every(({ namespace }) => namespace === first.namespace))
    return true;
  return first.nodes.some((node) => !waiter.nodes.includes(node) && holders.every(({ nodes }) => nodes.includes(node)));
}
