import test from 'ava';
import { listedOf } from '../../../../../cli/commands/users/list-users.js';

const listed = { name: 'jane', groups: [], until: '2027-01-01T00:00:00Z' };
const user = { ...listed, since: '2026-01-01T00:00:00Z' };

test('a certificate that is older than every trusted CA is listed as invalid', (t) => {
  t.deepEqual(listedOf(user, Date.parse('2026-06-01')), [{ ...listed, caRotated: true }]);
  t.deepEqual(listedOf(user, Date.parse('2025-06-01')), [listed]);
});
