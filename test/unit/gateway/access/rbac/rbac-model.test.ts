import test from 'ava';
import { anyAccess, anyRbacObject, anyRbacObjects, anyUsers, idOf } from '../../../../harness/fixtures/any-access.js';
import { seededPick } from '../../../../harness/fixtures/any-fields.js';
import { modelAllows } from '../../../../reference/model/rbac-model.js';
import { RbacStage } from '../../../../harness/stage/rbac-stage.js';

const clusters = 100;
const requestsEach = 100;
const objectsFirst = 30;

test('10,000 generated requests match the reference model while roles and bindings change', async (t) => {
  let allowed = 0;
  for (let seed = 1; seed <= clusters; seed++) {
    const pick = seededPick(seed);
    const objects = new Map(anyRbacObjects(pick, objectsFirst).map((object) => [idOf(object), object]));
    const stage = await RbacStage.with(...objects.values());
    const users = anyUsers(pick);
    for (let i = 0; i < requestsEach; i++) {
      const object = anyRbacObject(pick);
      if (pick(3) > 0) {
        stage.put(object);
        objects.set(idOf(object), object);
      } else if (objects.delete(idOf(object))) stage.remove(object);
      const user = users[pick(users.length)]!;
      const request = anyAccess(pick);
      const expected = modelAllows([...objects.values()], { ...request, user: user.name, groups: user.groups });
      const decision = stage.allows(user, request);
      if (decision !== expected)
        return t.fail(JSON.stringify({ seed, i, user, request, expected, objects: [...objects] }));
      if (expected) allowed++;
    }
  }
  t.true(
    allowed > 1_000 && allowed < 9_000,
    `${allowed} requests were allowed, so the generated cases are too one-sided`,
  );
});
