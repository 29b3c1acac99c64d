/** Authenticating proxies, which identify users in request headers (`--requestheader-*`, as in kube-apiserver). */
import { type ProxyRules, TrustedProxies } from '../../gateway/access/trusted-proxies.js';
import type { Life } from '../process/process-ports.js';
import type { AccessFlags } from './access-options.js';
import { followFile } from '../process/followed-file.js';

/** Parses a comma-separated list. Throws if an item is empty. */
function namesIn(flag: string, list: string): readonly string[] {
  const names = list.split(',').map((name) => name.trim());
  if (names.includes('')) throw new Error(`${flag}: empty value in ${JSON.stringify(list)}`);
  return names;
}

const headersIn = (flag: string, list: string) => namesIn(flag, list).map((name) => name.toLowerCase());

function rulesIn(flags: AccessFlags): ProxyRules {
  const { requestheaderAllowedNames: allowed = '' } = flags;
  const { requestheaderUsernameHeaders = 'X-Remote-User', requestheaderUidHeaders = 'X-Remote-Uid' } = flags;
  const { requestheaderGroupHeaders = 'X-Remote-Group', requestheaderExtraHeadersPrefix = 'X-Remote-Extra-' } = flags;
  return {
    names: allowed === '' ? [] : namesIn('--requestheader-allowed-names', allowed),
    headers: {
      user: headersIn('--requestheader-username-headers', requestheaderUsernameHeaders),
      uid: headersIn('--requestheader-uid-headers', requestheaderUidHeaders),
      groups: headersIn('--requestheader-group-headers', requestheaderGroupHeaders),
      extraPrefixes: headersIn('--requestheader-extra-headers-prefix', requestheaderExtraHeadersPrefix),
    },
  };
}

/** Reloads the CA file when it changes. Throws if the file is invalid. */
export async function headerProxies(
  file: string,
  flags: AccessFlags,
  life: Pick<Life, 'clock' | 'logger' | 'ends'>,
): Promise<TrustedProxies> {
  const proxies = new TrustedProxies(rulesIn(flags));
  try {
    await followFile(file, life, (bytes) => proxies.trust(bytes.toString()));
  } catch (error) {
    throw new Error(`--requestheader-client-ca-file ${file}: ${(error as Error).message}`);
  }
  return proxies;
}
