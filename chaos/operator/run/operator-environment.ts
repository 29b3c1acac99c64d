/** The operator's environment, in which no usual client finds another cluster than the temporary one. */
import { homedir } from 'node:os';
import path from 'node:path';
import { commandEnvironment } from '../../test-cluster/command-environment.js';

/** Go's and Python's directories stay in the real home directory, so that `go run` and `pip install --user` work. */
const KEPT_DIRECTORIES = {
  GOPATH: 'go',
  XDG_CACHE_HOME: '.cache',
  XDG_CONFIG_HOME: '.config',
  PYTHONUSERBASE: '.local',
};

/** Some clients ignore KUBECONFIG, and would find the user's own cluster in the real home directory. */
export function operatorEnvironment(
  given: Readonly<Record<string, string>>,
  kubeconfig: string,
  home: string,
): NodeJS.ProcessEnv {
  const kept = Object.entries(KEPT_DIRECTORIES).map(([name, directory]) => [name, path.join(homedir(), directory)]);
  const own = Object.entries(given).map(([name, value]) => [
    name,
    value.replaceAll(/\$KUBECONFIG\b|\$\{KUBECONFIG\}/g, () => kubeconfig),
  ]);
  const inherited = commandEnvironment(process.env, kubeconfig);
  return { ...Object.fromEntries(kept), ...inherited, HOME: home, ...Object.fromEntries(own) };
}
