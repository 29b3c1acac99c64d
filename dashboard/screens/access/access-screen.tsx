import type { ReactElement } from 'react';
import { Page } from '../../ui/page.js';

export function AccessScreen(): ReactElement {
  return <Page title="Access" />;
}
