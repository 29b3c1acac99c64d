/** The environment of the user's command, in which every usual client reaches the test cluster and no other. */
import path from 'node:path';

/** In a pod, as in many CI systems, these select the surrounding cluster. Helm's take precedence over a kubeconfig. */
const OF_OTHER_CLUSTERS = /^(KUBERNETES_(SERVICE_HOST|SERVICE_PORT|MASTER)|HELM_KUBE.*)$/;
/** cli/troupe.sh sets these for this process only. */
const OF_LAUNCHER = /^MALLOC_(TRIM_THRESHOLD_|MMAP_THRESHOLD_|ARENA_MAX)$/;
const PROXY = /^(https?|all)_proxy$/i;

export function commandEnvironment(given: NodeJS.ProcessEnv, kubeconfig: string): NodeJS.ProcessEnv {
  const inherited = Object.entries(given).filter(([name]) => !OF_OTHER_CLUSTERS.test(name) && !OF_LAUNCHER.test(name));
  return {
    // kubectl caches discovery by address: each run would add to ~/.kube/cache, and mislead the next one on that port.
    KUBECACHEDIR: path.join(path.dirname(kubeconfig), 'kubectl-cache'),
    ...Object.fromEntries(inherited),
    ...(inherited.some(([name, value]) => PROXY.test(name) && value) && exemptLoopback(given)),
    KUBECONFIG: kubeconfig,
    USE_EXISTING_CLUSTER: 'true',
  };
}

/** Go bypasses a proxy for the loopback address, but Python and curl do not. Clients differ in which name they prefer. */
function exemptLoopback({ NO_PROXY: upper, no_proxy: lower }: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const extend = (list: string | undefined) => (list === '*' ? list : list ? `${list},127.0.0.1` : '127.0.0.1');
  return { NO_PROXY: extend(upper || lower), no_proxy: extend(lower || upper) };
}
