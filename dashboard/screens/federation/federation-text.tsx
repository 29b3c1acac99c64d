/** How members and Placements are named and described on all pages of the screen. */
import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { type MemberReport, placementStateOf } from '../../../schemas/federation/federation-report.js';
import type { Placement } from '../../../schemas/federation/placement.js';
import { Status, type Tone } from '../../ui/status.js';
import { plural, Text } from '../../ui/text.js';

export const BREADCRUMB = [{ label: 'Federation', href: '/federation' }];

const MEMBER_STATES: Readonly<Record<MemberReport['state'], readonly [Tone, string]>> = {
  Ready: ['ok', 'Ready'],
  Joining: ['progress', 'Joining'],
  Unreachable: ['error', 'Unreachable'],
  NoAPI: ['error', 'No API'],
  Held: ['warning', 'Held'],
};

const PLACEMENT_STATES: Readonly<Record<ReturnType<typeof placementStateOf>, readonly [Tone, string]>> = {
  Ready: ['ok', 'Ready'],
  Progressing: ['progress', 'Rolling out'],
  Halted: ['error', 'Halted'],
  Failing: ['error', 'Failing'],
  NoClusters: ['warning', 'Selects nothing'],
};

export const memberStatusText = ({ state, isFenced }: MemberReport): string =>
  `${MEMBER_STATES[state][1]}${isFenced ? ', fenced' : ''}`;

export const placementStatusText = (placement: Placement): string => PLACEMENT_STATES[placementStateOf(placement)][1];

export function MemberStatus({ member }: { member: MemberReport }): ReactElement {
  const [tone] = MEMBER_STATES[member.state];
  return <Status tone={member.isFenced && tone === 'ok' ? 'warning' : tone}>{memberStatusText(member)}</Status>;
}

export function PlacementStatus({ placement }: { placement: Placement }): ReactElement {
  const [tone, text] = PLACEMENT_STATES[placementStateOf(placement)];
  return <Status tone={tone}>{text}</Status>;
}

export function NameLink({ path, name }: { path: string; name: string }): ReactElement {
  return (
    <Link className="federation-name wrap" href={`/federation/${path}/${name}`}>
      <Text>{name}</Text>
    </Link>
  );
}

export function Message({ children }: { children: string | undefined }): ReactElement {
  return (
    <span className="federation-message secondary wrap">
      <Text>{children}</Text>
    </span>
  );
}

export const fraction = (part = 0, all = 0): string => `${part.toLocaleString('en')} of ${all.toLocaleString('en')}`;

export const reachableText = ({ spec, status }: Placement): string =>
  `${(status?.reachableClusters ?? 0).toLocaleString('en')} of ${plural(status?.clusters ?? 0, spec.sites ? 'site' : 'member')}`;

export const coresText = (millis: number): string =>
  (millis / 1_000).toLocaleString('en', { maximumFractionDigits: 1 });
