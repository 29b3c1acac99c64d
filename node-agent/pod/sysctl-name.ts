/** A sysctl's name with dots: `net/ipv4/conf/eth0.100/rp_filter` is net.ipv4.conf.eth0/100.rp_filter. Pure. */
export function sysctlName(name: string): string {
  const [first] = /[./]/.exec(name) ?? [];
  return first === '/' ? name.replace(/[./]/g, (separator) => (separator === '/' ? '.' : '/')) : name;
}
