import { unobtainable } from '../unobtainable.js';

export const scenario = unobtainable(
  'its nginx needs the stream Lua module, lua-resty-balancer and lua-resty-ipmatcher, which Debian does not have',
);
