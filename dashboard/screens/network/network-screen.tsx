import type { ReactElement } from 'react';
import { Page } from '../../ui/page.js';
import { RoutesCard } from './routes-card.js';
import { ServicesCard } from './services-card.js';
import { TraceCard } from './trace-card.js';
import './network.css';

export function NetworkScreen(): ReactElement {
  return (
    <Page title="Network" description="Services, routes, and where a connection fails.">
      <TraceCard />
      <ServicesCard />
      <RoutesCard />
    </Page>
  );
}
