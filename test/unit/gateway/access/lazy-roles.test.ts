import test from 'ava';
import { LazyRoles } from '../../../../gateway/access/lazy-roles.js';

const asked = (name: string): any => ({ user: { name, groups: [] }, verb: 'get', resource: 'pods' });

/** The allowed users change when `roles` does. */
function rights(roles: Set<string>): any {
  return {
    authorize: ({ user }: any) => ({ allowed: roles.has(user.name), reason: '' }),
    rulesFor: () => ({ resourceRules: [...roles], nonResourceRules: [], incomplete: false }),
  };
}

test('an already allowed request proceeds immediately, and others wait for the default roles', async (t) => {
  const roles = new Set(['admin']);
  const late = new LazyRoles(rights(roles));
  t.like(await late.authorize(asked('admin')), { allowed: true });
  const answers = Promise.all([late.authorize(asked('jane')), late.authorize(asked('eve'))]);
  const rules = late.rulesFor(asked('jane').user, 'default');
  t.false(late.areLoaded);
  roles.add('jane');
  late.markCreated(true);
  t.deepEqual(
    (await answers).map(({ allowed }) => allowed),
    [true, false],
  );
  t.deepEqual((await rules).resourceRules as unknown, ['admin', 'jane']);
  t.deepEqual(late.authorize(asked('eve')), { allowed: false, reason: '' }, 'later decisions are synchronous');
});

test('if the roles cannot be created, waiting requests are answered and the API is not ready', async (t) => {
  const late = new LazyRoles(rights(new Set()));
  const answer = late.authorize(asked('jane'));
  late.markCreated(false);
  t.like(await answer, { allowed: false });
  t.false(late.areLoaded);
});
