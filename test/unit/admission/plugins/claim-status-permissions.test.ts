import test from 'ava';
import { claimStatusPermissions } from '../../../../admission/plugins/claim-status-permissions.js';
import type { AdmissionRequest } from '../../../../runtime/writes/admission-plugin.js';
import { resourceClaim } from '../../../../schemas/kinds/devices/resource-claim.js';

const allocation = {
  nodeSelector: { nodeSelectorTerms: [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['a'] }] }] },
};
const reported = (driver: string) => ({ allocation, devices: [{ driver, pool: 'p', device: 'd' }] });

/** A pod on `node` changes the status. It has one permission, written as `verb subresource name`. */
async function write(permission: string, node: string, before: object, after: object): Promise<void> {
  const plugin = claimStatusPermissions({
    authorize: ({ verb, subresource, name = '*' }) => ({
      allowed: `${verb} ${subresource} ${name}` === permission,
      reason: '',
    }),
  });
  const extra = { 'authentication.kubernetes.io/node-name': [node] };
  const originator = { username: 'system:serviceaccount:default:driver', groups: [], extra };
  const [oldObject, object] = [before, after].map((status) => ({ metadata: { name: 'gpu' }, status }));
  await plugin.check!({ definition: resourceClaim, originator, object, oldObject } as unknown as AdmissionRequest);
}

test('a driver reports only on its own devices on its own node, and cannot allocate', async (t) => {
  const own = 'associated-node:patch driver gpu';
  await write(own, 'a', { allocation }, reported('gpu'));
  await t.throwsAsync(write(own, 'b', { allocation }, reported('gpu')), { message: /cannot arbitrary-node:update/ });
  await t.throwsAsync(write(own, 'a', reported('nic'), reported('gpu')), { message: /status.devices of nic/ });
  await t.throwsAsync(write(own, 'a', {}, { allocation }), { message: /resourceclaims\/binding.* is forbidden/ });
  await write('arbitrary-node:update driver gpu', 'b', { allocation }, reported('gpu'));
});

test('a scheduler allocates and deallocates, but does not report on devices', async (t) => {
  await write('update binding *', 'a', {}, { allocation });
  await write('update binding *', 'a', reported('gpu'), {});
  await t.throwsAsync(write('update binding *', 'a', { allocation }, reported('gpu')));
});
