import test from 'ava';
import { processCommands } from '../../../../fleet/settings/setting-flags.js';

for (const [role, flag] of [
  ['up', '--enable-admission-plugins'],
  ['host', '--disable-admission-plugins'],
  ['gateway', '--requestheader-allowed-names'],
  ['gateway', '--requestheader-group-headers'],
  ['gateway', '--apiserver-cert-extra-sans'],
  ['node', '--allowed-unsafe-sysctls'],
] as const)
  test(`a repeated ${flag} adds to the list`, (t) => {
    const command = processCommands()[role];
    command.parseOptions([`${flag}=a,b`, `${flag}=b,c`]);
    t.is(command.getOptionValue(command.options.find(({ long }) => long === flag)!.attributeName()), 'a,b,c');
  });
