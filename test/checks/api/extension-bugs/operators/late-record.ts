/**
 * Keeps a bucket for each Bucket. The bug: the cleanup depends on a record that is written after the bucket was
 * created. The SDK adds a finalizer before the first run, so this is what remains of adding one too late.
 */
import assert from 'node:assert/strict';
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
    async reconcile({ metadata, status }, { external }) {
      return { status: { id: status?.id ?? (await external.create(hasBug ? undefined : metadata.uid)) } };
    },
    async finalize({ metadata, status }, { external }) {
      const id = hasBug ? status?.id : await external.find(metadata.uid);
      try {
        if (id) await external.remove(id);
      } catch (error) {
        if (!(error instanceof NoSuchBucketError)) throw error;
      }
    },
    test: {
      fake: () => new FakeBucketService(),
      check({ list, fake }) {
        const used = list(Bucket).map(({ status }) => status?.id);
        for (const id of fake.buckets.keys()) assert.ok(used.includes(id), `${id} belongs to no Bucket`);
      },
    },
  });
