/** The machine's own DNS settings, as pods can use them. */
export interface DnsSettings {
  readonly servers: readonly string[];
  readonly searches: readonly string[];
  readonly options: readonly string[];
}

const isLoopback = (address: string) => address.startsWith('127.') || address === '::1';

const nameOf = (option: string) => option.split(':')[0];
const isSameOption = (known: string) => (option: string) => nameOf(option) === nameOf(known);

/**
 * Parses resolv.conf by Kubernetes' rules: the last `search` line wins, as does the last value of each option, and
 * `search .` is ignored. Pure.
 */
export function parseResolvConf(text: string): DnsSettings {
  const servers: string[] = [];
  let searches: string[] = [];
  let options: string[] = [];
  for (const line of text.split('\n')) {
    const [keyword, ...values] = line
      .replace(/[#;].*/, '')
      .trim()
      .split(/\s+/);
    if (keyword === 'nameserver' && values[0]) servers.push(values[0]);
    else if (keyword === 'search') searches = values.map((name) => (name === '.' ? name : name.replace(/\.$/, '')));
    else if (keyword === 'options')
      options = [...options.filter((known) => !values.some(isSameOption(known))), ...values];
  }
  return { servers, searches: searches.filter((name) => name !== '.'), options };
}

/** Whether all servers are loopback addresses, such as systemd-resolved's 127.0.0.53, which pods cannot reach. */
export function isOnlyLoopback({ servers }: DnsSettings): boolean {
  return servers.length > 0 && servers.every(isLoopback);
}

/** Removes the servers that pods cannot reach. */
export function reachable(settings: DnsSettings): DnsSettings {
  return { ...settings, servers: settings.servers.filter((server) => !isLoopback(server)) };
}
