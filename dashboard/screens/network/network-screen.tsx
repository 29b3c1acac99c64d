import type { ReactElement } from 'react';
import { Page } from '../../ui/page.js';

export function NetworkScreen(): ReactElement {
  return <Page title="Network" />;
}
