/** Whom a Redis follows that follows nobody: it keeps its data and its place in the stream, and takes no writes. */
export const NOWHERE = { host: '127.0.0.1', port: 1 } as const;
