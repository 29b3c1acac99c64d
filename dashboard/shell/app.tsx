import './shell.css';
import type { ReactElement } from 'react';
import { useLocation } from 'wouter';
import { useConnection } from '../api/connection.js';
import { LinkButton } from '../ui/button.js';
import { Page } from '../ui/page.js';
import { Empty } from '../ui/states.js';
import { Toasts } from '../ui/toast.js';
import { Boundary } from './boundary.js';
import { DisconnectedBanner } from './connection-state.js';
import { DialogHost } from './dialogs.js';
import { Dock } from './dock.js';
import { useNamespacesInUrl } from './namespaces.js';
import { screenAt } from './screens.js';
import { Sidebar } from './sidebar.js';
import { TopBar } from './top-bar.js';

export function App(): ReactElement {
  const { phase } = useConnection();
  const screen = screenAt(useLocation()[0]);
  const Screen = screen?.component ?? NotFound;
  useNamespacesInUrl();
  return (
    <div className="app" data-connection={phase}>
      <TopBar />
      <Sidebar />
      <div className="workspace">
        <DisconnectedBanner />
        <div className="stage">
          <main id="main" tabIndex={-1}>
            <div key={screen?.path} className="screen">
              <Boundary>
                <Screen />
              </Boundary>
            </div>
          </main>
        </div>
        <Dock />
      </div>
      <DialogHost />
      <Toasts />
    </div>
  );
}

function NotFound(): ReactElement {
  return (
    <Page title="Page not found">
      <Empty
        icon="search"
        title="There is no page at this address"
        action={<LinkButton href="/">Go to the overview</LinkButton>}
      />
    </Page>
  );
}
