import { type ProxyVariables, readProxyVariables } from '../../bus/dial/proxy.js';

/** This process's proxy variables. No proxy could resolve the names of Services, so they are exempt. */
export function processProxy(): ProxyVariables {
  const variables = readProxyVariables(process.env);
  return { ...variables, noProxy: `${variables.noProxy},.svc,.cluster.local` };
}
