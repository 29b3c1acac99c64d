/** Gives the Helm controller its runner without loading it. */
import type { OpenHelmSession } from '../helm-runner.js';
import type { HelmOptions } from './open-helm-session.js';

export const lazyHelm =
  (options: HelmOptions): OpenHelmSession =>
  async (delegation, signal) =>
    (await import('./open-helm-session.js')).openHelmSession(options, delegation, signal);
