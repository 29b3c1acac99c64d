import { type AddonScenario, NotObtainable } from './scenario.js';

/** For an add-on whose programs none of the check's sources has. It is listed as not run. */
export function unobtainable(cause: string): AddonScenario {
  const refuse = () => Promise.reject(new NotObtainable(cause));
  return { obtain: refuse, install: refuse, use: refuse };
}
