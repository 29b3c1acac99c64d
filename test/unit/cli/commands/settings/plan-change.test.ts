import test from 'ava';
import { planChange } from '../../../../../cli/commands/settings/plan-change.js';
import { NO_START } from '../../../../../cli/flags/up/kept-settings.js';

const settings = { '--edge': ['off'], '--dns': ['external'], '--service-cidr': ['10.1.0.0/16'] };
const record = { ...NO_START, flags: settings, typed: settings, settings };

test('unsetting removes a setting, and gives a component its default once', (t) => {
  const rest = { '--service-cidr': ['10.1.0.0/16'] };
  const after = planChange(record, { set: {}, unset: ['--edge', '--dns'] });
  t.deepEqual(after, { flags: rest, typed: rest, settings: rest, pending: { '--edge': ['on'] } });
});

test('a flag that is not kept cannot be set, and one without a default cannot be unset', (t) => {
  const set = { '--token-auth-file': ['/tokens'] };
  t.throws(() => planChange(record, { set, unset: [] }), { message: /does not keep --token-auth-file/ });
  t.throws(() => planChange(record, { set: {}, unset: ['--service-cidr'] }), { message: /has no default/ });
});

test('a value that no start has had can always be withdrawn', (t) => {
  const changed = planChange(record, { set: { '--runtime': ['containerd'], '--service-driver': ['ipvs'] }, unset: [] });
  t.deepEqual(changed.pending, { '--runtime': ['containerd'] });
  t.deepEqual(planChange(changed, { set: {}, unset: ['--runtime', '--service-driver'] }), record);
});
