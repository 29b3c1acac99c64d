/** Keeps a bucket for each Bucket. The bug: the cleanup fails forever once it has run, if its result was lost. */
import { operator, resource, s } from 'troupe/sdk';
import { connect, FakeBucketService, NoSuchBucketError } from './bucket-service.js';

const Bucket = resource('example.test/v1', 'Bucket', {
  spec: s.object({ region: s.string() }),
  status: s.object({ id: s.string() }),
});

export const define = (hasBug: boolean) =>
  operator(Bucket, {
    name: 'buckets',
    external: connect,
    async reconcile({ metadata }, { external }) {
      return { status: { id: await external.create(metadata.uid) } };
    },
    async finalize({ metadata, status }, { external }) {
      const id = status?.id ?? (await external.find(metadata.uid));
      try {
        if (id) await external.remove(id);
      } catch (error) {
        if (hasBug || !(error instanceof NoSuchBucketError)) throw error;
      }
    },
    test: { fake: () => new FakeBucketService() },
  });
