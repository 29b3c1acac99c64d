import { type ComponentType, lazy } from 'react';
import { connection } from '../api/connection.js';
import { useUserNamespaces } from '../data/use-user-namespaces.js';
import type { IconName } from '../ui/icon.js';

export interface Screen {
  readonly title: string;
  /** The screen also gets every path below this one. */
  readonly path: string;
  readonly icon: IconName;
  /** `g` followed by this key opens the screen. */
  readonly key: string;
  /** Starts a new group in the sidebar. */
  readonly heading?: string;
  /** Listed only for users of a federation. Its path works for all. */
  readonly needsFederation?: boolean;
  readonly component: ComponentType;
}

/** A browser remembers a failed import until the page is reloaded, so none is tried during an outage. */
function untilReachable(): Promise<void> {
  return new Promise((resolve) => {
    const check = (): void => {
      if (connection.get().phase === 'disconnected') return;
      unsubscribe();
      resolve();
    };
    const unsubscribe = connection.subscribe(check);
    check();
  });
}

/** A component that is loaded when it is first rendered. */
export function lazyComponent<Props extends object>(load: () => Promise<ComponentType<Props>>): ComponentType<Props> {
  return lazy(async () => {
    await untilReachable();
    return { default: await load() };
  });
}

/** All screens, in the order of the sidebar. Each is a chunk of its own. */
const SCREENS: readonly Screen[] = [
  {
    title: 'Overview',
    path: '/',
    icon: 'overview',
    key: 'o',
    component: lazyComponent(async () => (await import('../screens/overview/overview-screen.js')).OverviewScreen),
  },
  {
    title: 'Applications',
    path: '/applications',
    icon: 'applications',
    key: 'a',
    component: lazyComponent(
      async () => (await import('../screens/applications/applications-screen.js')).ApplicationsScreen,
    ),
  },
  {
    title: 'Releases',
    path: '/releases',
    icon: 'box',
    key: 'h',
    component: lazyComponent(async () => (await import('../screens/releases/releases-screen.js')).ReleasesScreen),
  },
  {
    title: 'Resources',
    path: '/resources',
    icon: 'resources',
    key: 'r',
    component: lazyComponent(async () => (await import('../screens/resources/resources-screen.js')).ResourcesScreen),
  },
  {
    title: 'Events',
    path: '/events',
    icon: 'events',
    key: 'e',
    component: lazyComponent(async () => (await import('../screens/events/events-screen.js')).EventsScreen),
  },
  {
    title: 'Backups',
    path: '/backups',
    icon: 'backups',
    key: 'b',
    component: lazyComponent(async () => (await import('../screens/backups/backups-screen.js')).BackupsScreen),
  },
  {
    title: 'Map',
    path: '/map',
    icon: 'map',
    key: 'm',
    heading: 'Infrastructure',
    component: lazyComponent(async () => (await import('../screens/map/map-screen.js')).MapScreen),
  },
  {
    title: 'Network',
    path: '/network',
    icon: 'network',
    key: 'n',
    component: lazyComponent(async () => (await import('../screens/network/network-screen.js')).NetworkScreen),
  },
  {
    title: 'Federation',
    path: '/federation',
    icon: 'federation',
    key: 'f',
    needsFederation: true,
    component: lazyComponent(async () => (await import('../screens/federation/federation-screen.js')).FederationScreen),
  },
  {
    title: 'Actors',
    path: '/actors',
    icon: 'actors',
    key: 't',
    component: lazyComponent(async () => (await import('../screens/actors/actors-screen.js')).ActorsScreen),
  },
  {
    title: 'Experiments',
    path: '/experiments',
    icon: 'experiments',
    key: 'x',
    component: lazyComponent(
      async () => (await import('../screens/experiments/experiments-screen.js')).ExperimentsScreen,
    ),
  },
  {
    title: 'Cluster',
    path: '/cluster',
    icon: 'cluster',
    key: 'c',
    heading: 'Administration',
    component: lazyComponent(async () => (await import('../screens/cluster/cluster-screen.js')).ClusterScreen),
  },
  {
    title: 'Access',
    path: '/access',
    icon: 'access',
    key: 'p',
    component: lazyComponent(async () => (await import('../screens/access/access-screen.js')).AccessScreen),
  },
];

const COMMON_SCREENS = SCREENS.filter(({ needsFederation }) => !needsFederation);

/** The screens to offer. The array changes only with them. */
export const useScreens = (): readonly Screen[] => (useUserNamespaces().data?.hasFederation ? SCREENS : COMMON_SCREENS);

export function screenAt(location: string): Screen | undefined {
  return SCREENS.find(({ path }) => location === path || location.startsWith(`${path}/`));
}
