import type { ReactElement } from 'react';
import { Page } from '../../ui/page.js';

export function ResourcesScreen(): ReactElement {
  return <Page title="Resources" />;
}
