/** The default StorageClass does not enforce it. */
export const DEFAULT_SIZE = '1Gi';

export const claimSpecOf = (storageClassName: string | undefined, storage = DEFAULT_SIZE): object => ({
  accessModes: ['ReadWriteOnce'],
  storageClassName,
  resources: { requests: { storage } },
});
