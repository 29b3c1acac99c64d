import { findEscalation } from '../../../../../gateway/access/rbac/missing-permissions.js';
import { anyAccess, anyRbacObjects, anyRules, anyUsers } from '../../../../harness/fixtures/any-access.js';
import type { ModelObject, ModelRequest, ModelRule } from '../../../model/rbac-model.js';
import { RbacStage } from '../../../../harness/stage/rbac-stage.js';
import { type Mechanism, oneOf, picksFor } from '../mechanism.js';

const stage = await RbacStage.with();
const requestsEach = 10;

interface AccessQuestion {
  readonly objects: readonly ModelObject[];
  readonly requests: readonly ModelRequest[];
}

/** Which requests a cluster's roles and bindings allow. */
export const accesses: Mechanism<AccessQuestion> = {
  name: 'accesses',
  cases: 1_000,
  ask(number) {
    const pick = picksFor(number, this.name);
    const objects = anyRbacObjects(pick, 30);
    const users = anyUsers(pick);
    const requests = Array.from({ length: requestsEach }, () => {
      const { name, groups } = oneOf(pick, users);
      return { ...anyAccess(pick), user: name, groups };
    });
    return { objects, requests };
  },
  answer({ objects, requests }) {
    for (const object of objects) stage.put(object);
    const answers = requests.map(({ user: name, groups, ...request }) => stage.allows({ name, groups }, request));
    for (const object of objects) stage.remove(object);
    return answers.map((isAllowed) => (isAllowed ? '1' : '0')).join('');
  },
};

/** Whether a user who holds some rules may grant other rules. */
export const grantedRules: Mechanism<{ readonly held: readonly ModelRule[]; readonly wanted: readonly ModelRule[] }> = {
  name: 'granted-rules',
  cases: 5_000,
  ask(number) {
    const pick = picksFor(number, this.name);
    return { held: anyRules(pick), wanted: anyRules(pick).slice(0, 2) };
  },
  answer({ held, wanted }) {
    return (
      findEscalation({ name: 'jane', groups: ['dev', 'ops'] }, wanted as never, { rules: held as never, errors: [] }) ??
      ''
    );
  },
};
