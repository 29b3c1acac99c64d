import { DEFAULT_SIZE } from '../../schemas/stacks/default-size.js';

export const claimSpecOf = (storageClassName: string | undefined, storage = DEFAULT_SIZE): object => ({
  accessModes: ['ReadWriteOnce'],
  storageClassName,
  resources: { requests: { storage } },
});
