import type { ReactElement } from 'react';
import { usePathname } from 'wouter/use-browser-location';
import { isNamespaceName } from '../../shell/namespaces.js';
import { FederationOverview } from './federation-overview.js';
import { MemberPage } from './member-page.js';
import { PlacementPage } from './placement-page.js';
import './federation.css';

const isObjectName = (name: string): boolean => /^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$/.test(name);

export function FederationScreen(): ReactElement {
  const [kind, first = '', second = ''] = usePathname().split('/').slice(2);
  if (kind === 'members' && isNamespaceName(first)) return <MemberPage key={first} name={first} />;
  if (kind === 'placements' && isNamespaceName(first) && isObjectName(second))
    return <PlacementPage key={`${first}/${second}`} namespace={first} name={second} />;
  return <FederationOverview />;
}
