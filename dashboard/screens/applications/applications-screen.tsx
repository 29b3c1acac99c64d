import type { ReactElement } from 'react';
import { Page } from '../../ui/page.js';

export function ApplicationsScreen(): ReactElement {
  return <Page title="Applications" />;
}
