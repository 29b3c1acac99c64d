/** Mutations of the rules for what a restore has lost. */
const rules: readonly (readonly [name: string, module: string, test: string, find: string, replace: string])[] = [
  [
    'a removal is not recorded',
    'fleet/state/fleet-records.js',
    'integration/returning-machine',
    'machine.value.address === undefined',
    'false',
  ],
  [
    'a removed machine is a member again',
    'fleet/join/former-machines.js',
    'integration/returning-machine',
    '!request.isRevoked ||',
    'true ||',
  ],
  [
    'a machine applies without a receipt',
    'fleet/join/former-machines.js',
    'integration/returning-machine',
    '|| !wasAdmitted',
    '',
  ],
  [
    'a machine speaks for another',
    'fleet/join/former-machines.js',
    'integration/returning-machine',
    '|| !hasProof(machine)',
    '',
  ],
  [
    'a token moves a machine out of its site',
    'fleet/join/admit-machine.js',
    'integration/returning-machine',
    'site !== machine.site',
    'false',
  ],
  [
    'a revoked key returns with a token',
    'fleet/join/admit-machine.js',
    'unit/fleet/join/admit-machine',
    'if (request.returning)',
    'if (false)',
  ],
  [
    'a finished Job runs in a rebuilt member',
    'features/federation/member-agent/work-applier.js',
    'federation/rebuilt-member',
    'hasFinished ||',
    '',
  ],
  [
    'a rebuilt member erases the result of a Job',
    'features/federation/links/work-statuses.js',
    'federation/rebuilt-member',
    '...result,',
    '',
  ],
  [
    'a bound volume counts as unknown',
    'runtime/services/known-volumes.js',
    'unit/features/problems/finder/restore-findings',
    'names.has(volume) ||',
    '',
  ],
  [
    'an unknown volume cannot be undeleted',
    'node-agent/volumes/volume-trash.js',
    'unit/node-agent/volumes/volume-trash',
    'isInPlace: true',
    'isInPlace: false',
  ],
];

export const restoreMutations = rules.map(([name, module, test, find, replace]) => ({
  name: `after a restore, ${name}`,
  module,
  test,
  find,
  replace,
}));
