import { type Addon, catalogue } from '../../../../cli/commands/addon/catalogue.js';

/** cert-manager accepts no object without its webhook, so the `acme` check installs it, on real containers. */
export const simulatedAddons: readonly Addon[] = catalogue.filter(({ name }) => name !== 'cert-manager');
