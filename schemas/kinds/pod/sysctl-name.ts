/**
 * Normalizes a sysctl name to dotted form: `net/ipv4/conf/eth0.100/rp_filter` becomes
 * `net.ipv4.conf.eth0/100.rp_filter`. Pure.
 */
export function sysctlName(name: string): string {
  const [first] = /[./]/.exec(name) ?? [];
  return first === '/' ? name.replace(/[./]/g, (separator) => (separator === '/' ? '.' : '/')) : name;
}
