/** Authenticating proxies, which identify users in request headers (`--requestheader-*`, as in kube-apiserver). */
import { type ProxyRules, TrustedProxies } from '../../gateway/access/trusted-proxies.js';
import type { ProcessContext } from '../process/process-ports.js';
import type { AccessFlags } from './access-options.js';
import { watchConfigFile } from '../process/watch-config-file.js';

/** Parses a comma-separated list. Throws if an item is empty. */
function parseNames(flag: string, list: string): readonly string[] {
  const names = list.split(',').map((name) => name.trim());
  if (names.includes('')) throw new Error(`${flag}: empty value in ${JSON.stringify(list)}`);
  return names;
}

const parseHeaders = (flag: string, list: string) => parseNames(flag, list).map((name) => name.toLowerCase());

function parseProxyRules(flags: AccessFlags): ProxyRules {
  const { requestheaderAllowedNames: allowed = '' } = flags;
  const { requestheaderUsernameHeaders = 'X-Remote-User', requestheaderUidHeaders = 'X-Remote-Uid' } = flags;
  const { requestheaderGroupHeaders = 'X-Remote-Group', requestheaderExtraHeadersPrefix = 'X-Remote-Extra-' } = flags;
  return {
    names: allowed === '' ? [] : parseNames('--requestheader-allowed-names', allowed),
    headers: {
      user: parseHeaders('--requestheader-username-headers', requestheaderUsernameHeaders),
      uid: parseHeaders('--requestheader-uid-headers', requestheaderUidHeaders),
      groups: parseHeaders('--requestheader-group-headers', requestheaderGroupHeaders),
      extraPrefixes: parseHeaders('--requestheader-extra-headers-prefix', requestheaderExtraHeadersPrefix),
    },
  };
}

/** Reloads the CA file when it changes. Throws if the file is invalid. */
export async function loadTrustedProxies(
  file: string,
  flags: AccessFlags,
  context: Pick<ProcessContext, 'clock' | 'logger' | 'cleanups'>,
): Promise<TrustedProxies> {
  const proxies = new TrustedProxies(parseProxyRules(flags));
  try {
    await watchConfigFile(file, context, (bytes) => proxies.trust(bytes.toString()));
  } catch (error) {
    throw new Error(`--requestheader-client-ca-file ${file}: ${(error as Error).message}`);
  }
  return proxies;
}
