/** Creates a Secret with a password for each Account. The bug: the Secret has no owner, so it is never deleted. */
import { randomBytes } from 'node:crypto';
import { operator, resource, Secret, s } from 'troupe/sdk';

const Account = resource('example.test/v1', 'Account', { spec: s.object({ email: s.string() }) });

export const define = (hasBug: boolean) =>
  operator(Account, {
    name: 'accounts',
    writes: [Secret],
    async reconcile({ metadata: { name, uid } }, { client, owner }) {
      const secret = `${name}-${uid.slice(0, 8)}`;
      if (await client.get(Secret, secret)) return;
      const metadata = hasBug ? {} : { ownerReferences: [owner] };
      await client.create(Secret.of(secret, { metadata, stringData: { password: randomBytes(12).toString('hex') } }));
    },
  });
