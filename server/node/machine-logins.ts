/** Assembles the sources of this machine's registry credentials. They are loaded at the first pull. */
import type { CredentialProvider } from '../../node-agent/containers/credential-providers.js';
import type { FindLogins } from '../../node-agent/containers/node-logins.js';
import type { MachineDependencies } from './machine.js';
import { registryCredentialFiles } from './registry-credential-files.js';

export function openMachineLogins(
  { clock, logger }: Pick<MachineDependencies, 'clock' | 'logger'>,
  providers?: readonly CredentialProvider[],
): FindLogins {
  const load = async (): Promise<FindLogins> => {
    const [{ readLogins }, { CredentialHelpers }, { CredentialProviders }] = await Promise.all([
      import('../../node-agent/containers/node-logins.js'),
      import('../../node-agent/containers/credential-helpers.js'),
      import('../../node-agent/containers/credential-providers.js'),
    ]);
    const stores = {
      files: registryCredentialFiles(),
      helpers: new CredentialHelpers(clock, logger),
      providers: providers && new CredentialProviders(providers, clock, logger),
    };
    return (reference) => readLogins(stores, reference);
  };
  let loaded: FindLogins | undefined;
  return async (reference) => {
    if (!loaded) {
      const find = await load();
      loaded ??= find; // Another pull may have been faster.
    }
    return loaded(reference);
  };
}
