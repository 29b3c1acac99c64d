import test from 'ava';
import { findClusterVersionProblem, findMachineVersionProblem } from '../../../../fleet/join/join-versions.js';
import { OLDEST_PEER, release } from '../../../../schemas/release.js';

test('a machine may join from the previous release on, which sends no version', (t) => {
  t.is(findMachineVersionProblem({ version: release.version, knownFlags: [] }), undefined);
  t.is(findMachineVersionProblem({ knownFlags: ['--dns', '--fast-replacement'] }), undefined);
});

test('an older machine, or a request that shows no version, is refused with the upgrade step', (t) => {
  const requests = [{ knownFlags: ['--dns'] }, {}, { version: '0.2.0', knownFlags: ['--fast-replacement'] }];
  for (const request of [...requests, { version: 4, knownFlags: '--fast-replacement' }])
    t.regex(findMachineVersionProblem(request as never) ?? '', /older than .*: install Troupe/);
});

test('a machine refuses an older control plane with the upgrade step', (t) => {
  t.is(findClusterVersionProblem('m1:6444', OLDEST_PEER), undefined);
  for (const version of ['0.2.0', undefined])
    t.regex(findClusterVersionProblem('m1:6444', version) ?? '', /^m1:6444 runs .* run `troupe upgrade` on the/);
});
