/** The request of a stack's claim whose file names no size. The default StorageClass does not enforce it. */
export const DEFAULT_SIZE = '1Gi';
