import test from 'ava';
import { detailsToKeep } from '../../../../actors/controllers/storage/claim-note.js';
import type { Originator } from '../../../../runtime/writes/resource-client.js';
import { describeDeletion, parseDeletionCause } from '../../../../schemas/kinds/storage/deletion-reasons.js';
import type { PersistentVolume } from '../../../../schemas/meta/object.js';
import { systemOriginator } from '../../../../server/wiring/system-originator.js';
import { clientOf, createBuiltInClaim } from '../../../harness/stage/built-in-claims.js';
import { namespaces, type Stage, startStage } from '../../../harness/stage/stage.js';

const CLAIMS = 'persistentvolumeclaims';
const ROBOT = 'system:serviceaccount:ci:robot';
const aUser = (username: string, userAgent: string): Originator => ({ username, groups: [], class: 'user', userAgent });
const ALICE = aUser('alice', 'curl/8');

async function reasonOf(stage: Stage, name: string): Promise<string | undefined> {
  const volume = (await clientOf(stage).read('persistentvolumes', `pv-${name}`))!.object as PersistentVolume;
  return describeDeletion(detailsToKeep(volume)!);
}

test('the trash learns whether a user, a controller or Helm deleted a claim', async (t) => {
  const stage = await startStage();
  t.teardown(() => stage.controlPlane.stop());
  const cases: [Originator, string, object?][] = [
    [ALICE, 'deleted by a user'],
    [aUser(ROBOT, 'kubectl/v1.34.0 (linux/amd64)'), 'deleted by a user'],
    [aUser(ROBOT, 'manager/v0.0.0'), 'deleted by a controller (robot)'],
    [aUser('admin', 'troupe-federation'), 'deleted by a controller (troupe-federation)'],
    [systemOriginator('garbage-collector'), 'deleted by a controller (garbage-collector)'],
    [aUser('alice', 'Helm/4.0.0'), 'deleted by Helm'],
    [aUser('alice', 'Helm/4.0.0'), 'deleted as a Helm hook', { annotations: { 'helm.sh/hook': 'pre-upgrade' } }],
  ];
  for (const [index, [originator, expected, metadata]] of cases.entries()) {
    await createBuiltInClaim(stage, `default/c${index}`, '1Gi', metadata);
    await clientOf(stage).as(originator).delete(CLAIMS, `default/c${index}`);
    t.is(await reasonOf(stage, `c${index}`), expected);
  }
});

test('a dry run and a second deletion change no reason, and a deleted namespace overrides it', async (t) => {
  const stage = await startStage();
  t.teardown(() => stage.controlPlane.stop());
  await stage.controlPlane.ensure(namespaces('shop'));
  const [controller, user] = [clientOf(stage, 'garbage-collector'), clientOf(stage).as(ALICE)];
  for (const name of ['data', 'logs']) await createBuiltInClaim(stage, `shop/${name}`);
  await controller.delete(CLAIMS, 'shop/data', { dryRun: true });
  t.is(await reasonOf(stage, 'data'), undefined);
  await user.delete(CLAIMS, 'shop/data');
  await controller.delete(CLAIMS, 'shop/data');
  await user.delete('namespaces', 'shop');
  await controller.delete(CLAIMS, 'shop/logs');
  t.deepEqual(
    [await reasonOf(stage, 'data'), await reasonOf(stage, 'logs')],
    ['deleted by a user', 'deleted with its namespace'],
  );
});

test('a damaged note has no reason', (t) => {
  for (const note of [undefined, 'null', '{', '{"reason":"constructor"}', '{"reason":["Moved"]}'])
    t.deepEqual(parseDeletionCause(note), {});
});
