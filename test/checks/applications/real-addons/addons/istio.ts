import { unobtainable } from '../unobtainable.js';

export const scenario = unobtainable("its sidecar is Istio's own build of Envoy, which none of the sources has");
