import './shell.css';
import type { ReactElement } from 'react';
import { useLocation } from 'wouter';
import { useConnection } from '../api/connection.js';
import { useDiscovery } from '../data/use-discovery.js';
import { LinkButton } from '../ui/button.js';
import { Dialog } from '../ui/dialog.js';
import { Page } from '../ui/page.js';
import { Empty } from '../ui/states.js';
import { Toasts } from '../ui/toast.js';
import { Boundary } from './boundary.js';
import { DisconnectedBanner } from './connection-state.js';
import { closeDetails, formatRef, parseRef } from './details.js';
import { DialogHost } from './dialogs.js';
import { Dock } from './dock.js';
import { usePaletteKey, useScreenKeys } from './global-shortcuts.js';
import { useNamespacesInUrl } from './namespaces.js';
import { lazyComponent, screenAt } from './screens.js';
import { Sidebar } from './sidebar.js';
import { TopBar } from './top-bar.js';
import { useQueryParam } from './url-state.js';

const DetailsPanel = lazyComponent(async () => (await import('../details/details-panel.js')).DetailsPanel);
const Editor = lazyComponent(async () => (await import('../editor/editor.js')).Editor);

export function App(): ReactElement {
  const { phase } = useConnection();
  useNamespacesInUrl();
  usePaletteKey();
  useScreenKeys();
  // Discovery stays loaded, since nearly every view needs it.
  useDiscovery();
  return (
    <div className="app" data-connection={phase}>
      <TopBar />
      <Sidebar />
      <div className="workspace">
        <DisconnectedBanner />
        <Stage />
        <Dock />
      </div>
      <DialogHost />
      <Toasts />
    </div>
  );
}

/** The screen with the details panel, or the editor in place of both. */
function Stage(): ReactElement {
  const screen = screenAt(useLocation()[0]);
  const Screen = screen?.component ?? NotFound;
  const [details] = useQueryParam('details');
  const [edit] = useQueryParam('edit');
  const [create] = useQueryParam('create');
  const edited = create ? { resource: create, name: '' } : parseRef(edit);
  const shown = edited ? undefined : parseRef(details);
  return (
    <div className="stage">
      <main id="main" tabIndex={-1}>
        <div key={edited ? formatRef(edited) : screen?.path} className="screen">
          <Boundary>{edited ? <Editor target={edited} /> : <Screen />}</Boundary>
        </div>
      </main>
      {shown && (
        <Boundary
          key={details}
          frame={(state, hasFailed) =>
            hasFailed && (
              <Dialog title="Details" onClose={closeDetails}>
                {state}
              </Dialog>
            )
          }
        >
          <DetailsPanel target={shown} />
        </Boundary>
      )}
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
