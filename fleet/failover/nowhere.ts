/**
 * An unreachable primary for a detached Redis. As its replica, Redis keeps its data and its replication offset, and
 * accepts no writes.
 */
export const NOWHERE = { host: '127.0.0.1', port: 1 } as const;
