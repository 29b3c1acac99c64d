import type { ReactElement } from 'react';
import { Page } from '../../ui/page.js';

export function OverviewScreen(): ReactElement {
  return <Page title="Overview" />;
}
