import type { PublishedAddress } from '../../../compose/deploy/addresses.js';
import { shortList } from './stack-session.js';

/** Formats addresses as Docker does: `10.0.0.5:8080->80/tcp`. */
export const addressesText = (addresses: readonly PublishedAddress[]): string =>
  shortList(
    addresses.map(
      ({ host, published, target, protocol }) =>
        `${host.includes(':') ? `[${host}]` : host}:${published}->${target}/${protocol.toLowerCase()}`,
    ),
  );
