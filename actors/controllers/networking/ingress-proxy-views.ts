/** Minimal views of Services and Secrets, enough for the Ingress and Gateway controllers to report what is missing. */
import type { ViewSpec } from '../../../runtime/views/view.js';
import { type ParsedSecret, type RoutedService, parseSecret } from '../../../networking/ingress/ingress-sources.js';
import { serviceFeed } from '../../../schemas/messages/service-feeds.js';
import type { Secret } from '../../../schemas/meta/object.js';

export const servicesView: ViewSpec<RoutedService> = {
  type: 'services',
  project(service) {
    const item = serviceFeed.project(service);
    if (!item) return undefined;
    const { type, ports, gatewayIP, announcer } = item;
    return { type, ports, ...(gatewayIP && { gatewayIP, announcer }) };
  },
};

/** Drops the certificate chain and private key, which a controller that only reports does not need. */
export const secretsView: ViewSpec<ParsedSecret> = {
  type: 'secrets',
  project(secret) {
    const { certificate, ...rest } = parseSecret((secret as Secret).data);
    return { certificate: 'problem' in certificate ? certificate : { ...certificate, chain: '', key: '' }, ...rest };
  },
};
