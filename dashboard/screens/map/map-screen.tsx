import type { ReactElement } from 'react';
import { Page } from '../../ui/page.js';

export function MapScreen(): ReactElement {
  return <Page title="Map" />;
}
