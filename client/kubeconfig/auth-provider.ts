/** A user's deprecated `auth-provider`, such as `gcp`. Only this needs the library, which takes 20 MB. */
import { KubeConfig } from '@kubernetes/client-node/dist/config.js';
import type { CredentialSource } from './credential-source.js';
import type { KubeconfigEntry } from './kubeconfig-entry.js';

export function authProvider(user: KubeconfigEntry): CredentialSource {
  const config = new KubeConfig();
  config.loadFromClusterAndUser(
    { name: 'unused', server: '', skipTLSVerify: false },
    { name: user.name, authProvider: user.fields['auth-provider'] },
  );
  return async () => {
    const options: { headers: Record<string, string>; cert?: string; key?: string } = { headers: {} };
    await config.applyToHTTPSOptions(options).catch((error: Error) => {
      throw new Error(`the kubeconfig's auth-provider failed: ${error.message}`);
    });
    const { headers, cert, key } = options;
    return { authorization: headers['Authorization'], ...(cert && { cert, key }) };
  };
}
