import {
  DEFAULT_HEADER_BYTES,
  DEFAULT_HEADERS,
  DEFAULT_HSTS,
} from '../../../node-agent/ingress-proxy/haproxy/proxy-settings.js';
import type { SettingFlags } from '../../../schemas/fleet/settings.js';

/** The values in a new cluster of the flags that components keep. The other such flags depend on the machine. */
export const COMPONENT_DEFAULTS: SettingFlags = {
  '--edge': ['on'],
  '--edge-hsts': [DEFAULT_HSTS],
  '--edge-max-header-size': [`${DEFAULT_HEADER_BYTES / 1_024}k`],
  '--edge-max-headers': [String(DEFAULT_HEADERS)],
  '--edge-ports': ['80,443'],
  '--edge-proxy-protocol': ['none'],
  '--edge-trusted-proxies': ['none'],
  '--edge-underscores-in-headers': ['off'],
  '--fast-replacement': ['on'],
  '--network': ['on'],
  '--network-plugin': ['troupe'],
  '--network-policies': ['troupe'],
  '--service-proxy': ['troupe'],
};
