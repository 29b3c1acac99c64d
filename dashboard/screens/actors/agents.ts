/** A node's agent differs from other actors: it should always run, and no message starts it. */
export const isAgent = (address: string): boolean => address.startsWith('node-agent/');
