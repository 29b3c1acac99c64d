/** The Pod Security check for sysctls. Only safe ones, which affect no other pod on the node, are allowed. */
import type { Check, PodCheckFunction } from './check.js';

const SAFE = [
  'kernel.shm_rmid_forced',
  'net.ipv4.ip_local_port_range',
  'net.ipv4.tcp_syncookies',
  'net.ipv4.ping_group_range',
  'net.ipv4.ip_unprivileged_port_start',
];
const SAFE_27 = [...SAFE, 'net.ipv4.ip_local_reserved_ports'];
const KEEPALIVE = ['time', 'intvl', 'probes'].map((what) => `net.ipv4.tcp_keepalive_${what}`);
const SAFE_29 = [...SAFE_27, ...KEEPALIVE, 'net.ipv4.tcp_fin_timeout'];
const SAFE_32 = [...SAFE_29, 'net.ipv4.tcp_rmem', 'net.ipv4.tcp_wmem'];
const SAFE_37 = [...SAFE_32, 'net.ipv4.tcp_slow_start_after_idle', 'net.ipv4.tcp_notsent_lowat'];

const beyond =
  (safe: readonly string[]): PodCheckFunction =>
  ({ spec }) => {
    const names = (spec.securityContext?.sysctls ?? []).map(({ name }) => name).filter((name) => !safe.includes(name));
    return names.length > 0 ? { reason: 'forbidden sysctls', detail: names.join(', ') } : undefined;
  };

export const sysctlChecks: readonly Check[] = [
  {
    id: 'sysctls',
    level: 'baseline',
    since: [
      [0, beyond(SAFE)],
      [27, beyond(SAFE_27)],
      [29, beyond(SAFE_29)],
      [32, beyond(SAFE_32)],
      [37, beyond(SAFE_37)],
    ],
  },
];
