/**
 * Marks requests from an agent that runs in the same process as the host. They were built by trusted code and need no
 * validation. Another process cannot forge the mark, because symbols are not serialized.
 */
export const inProcessAgent: unique symbol = Symbol('own agent');
