import type { ReactElement } from 'react';
import { useQueryParam } from '../../shell/url-state.js';
import { Page } from '../../ui/page.js';
import { Tabs } from '../../ui/tabs.js';
import { MyAccess } from './my-access.js';
import { WhoCan } from './who-can.js';
import './access.css';

const TABS = [
  { id: 'mine', label: 'What you can do' },
  { id: 'all', label: 'Who can do what' },
];

export function AccessScreen(): ReactElement {
  const [tab, setTab] = useQueryParam('tab', 'mine');
  return (
    <Page title="Access" description="The permissions of users, groups and service accounts.">
      <Tabs label="Access" tabs={TABS} value={tab === 'all' ? 'all' : 'mine'} onChange={setTab}>
        {tab === 'all' ? <WhoCan /> : <MyAccess />}
      </Tabs>
    </Page>
  );
}
