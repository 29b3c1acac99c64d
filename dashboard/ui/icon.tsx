import type { ReactElement } from 'react';

const RING = 'M8 1.75a6.25 6.25 0 1 0 0 12.5a6.25 6.25 0 0 0 0-12.5';
const FRAME = 'M3.5 2.5h9a1.5 1.5 0 0 1 1.5 1.5v8a1.5 1.5 0 0 1-1.5 1.5h-9A1.5 1.5 0 0 1 2 12V4a1.5 1.5 0 0 1 1.5-1.5';

/** Outlines on a 16 by 16 grid. */
const PATHS = {
  overview: 'M2.5 2.5h4.25v6H2.5zM9.25 2.5h4.25v3H9.25zM9.25 8h4.25v5.5H9.25zM2.5 11h4.25v2.5H2.5z',
  applications: 'M8 2l6 3-6 3-6-3zM2 8l6 3 6-3M2 11l6 3 6-3',
  resources: `${FRAME}M2 6.25h12M2 9.9h12M6 6.25v7.25`,
  map: 'M2 4l4-1.5L10 4l4-1.5V12l-4 1.5L6 12l-4 1.5zM6 2.5V12M10 4v9.5',
  actors: 'M9 1.5L3 9h4.5L7 14.5L13 7H8.5z',
  experiments: 'M5.5 2h5M6.5 2v4.25L2.9 12.5a1 1 0 0 0 .85 1.5h8.5a1 1 0 0 0 .85-1.5L9.5 6.25V2M4.4 10h7.2',
  network: 'M6 2h4v3.5H6zM1.75 10.5h4V14h-4zM10.25 10.5h4V14h-4zM8 5.5V8M3.75 10.5V8h8.5v2.5',
  events: 'M1.5 8h3L6.25 3l3.5 10l1.75-5h3',
  access: 'M8 1.75l5.25 2V8c0 3-2.25 5.25-5.25 6.25C5 13.25 2.75 11 2.75 8V3.75zM6 8l1.5 1.5L10.25 6.5',
  cluster: 'M2.25 2.5h11.5V7H2.25zM2.25 9h11.5v4.5H2.25zM4.75 4.75h.5M4.75 11.25h.5',
  federation: `${RING}M1.75 8h12.5M8 1.75C6.25 3.5 5.4 5.6 5.4 8s.85 4.5 2.6 6.25c1.75-1.75 2.6-3.85 2.6-6.25S9.75 3.5 8 1.75`,
  backups: 'M1.75 2.5h12.5v3.25H1.75zM3 5.75v7.75h10V5.75M6.25 8.75h3.5',
  box: 'M8 1.75l5.5 3v6.5l-5.5 3l-5.5-3v-6.5zM2.5 4.75l5.5 3l5.5-3M8 7.75v6.5',
  search: 'M7 2.5a4.5 4.5 0 1 0 0 9a4.5 4.5 0 0 0 0-9M10.5 10.5l3 3',
  filter: 'M2.5 4h11M4.5 8h7M6.5 12h3',
  close: 'M4 4l8 8M12 4l-8 8',
  check: 'M3 8.5l3.25 3.25L13 4.5',
  plus: 'M8 3v10M3 8h10',
  minus: 'M3 8h10',
  menu: 'M2.5 4h11M2.5 8h11M2.5 12h11',
  more: 'M3 8h.5M7.75 8h.5M12.5 8h.5',
  'chevron-down': 'M4.5 6.25L8 9.75l3.5-3.5',
  'chevron-up': 'M4.5 9.75L8 6.25l3.5 3.5',
  'chevron-right': 'M6.25 4.5L9.75 8l-3.5 3.5',
  'chevron-left': 'M9.75 4.5L6.25 8l3.5 3.5',
  'arrow-right': 'M3 8h10M9 4l4 4l-4 4',
  'arrow-up': 'M8 13V3M4 7l4-4l4 4',
  'arrow-down': 'M8 3v10M4 9l4 4l4-4',
  external: 'M9.5 2.5h4v4M13.5 2.5l-6 6M11.5 9.5v4h-9v-9h4',
  copy: 'M5.5 5.5h8v8h-8zM10.5 3v-.5h-8v8H3',
  download: 'M8 2.5v8M4.75 7.25L8 10.5l3.25-3.25M2.5 13.5h11',
  edit: 'M10.75 2.5l2.75 2.75L5.75 13l-3.25.5l.5-3.25zM9.25 4L12 6.75',
  trash: 'M2.5 4.25h11M6 4.25V2.5h4v1.75M3.75 4.25l.6 9.25h7.3l.6-9.25M6.6 7v4M9.4 7v4',
  restart: 'M13.25 8a5.25 5.25 0 1 1-1.75-3.9l1.5 1.4M13.25 2.25v3.5h-3.5',
  undo: 'M5.5 3l-3 3l3 3M2.5 6h7.25a3.5 3.5 0 0 1 0 7H7',
  scale: 'M9.5 2.5h4v4M6.5 13.5h-4v-4M13.5 2.5l-4 4M2.5 13.5l4-4',
  play: 'M4.5 2.75v10.5L13 8z',
  pause: 'M5.5 3v10M10.5 3v10',
  stop: 'M3.75 3.75h8.5v8.5h-8.5z',
  logs: 'M2.5 3.5h11M2.5 6.5h7M2.5 9.5h11M2.5 12.5h5',
  terminal: `${FRAME}M4.75 6l2 2l-2 2M8.5 10.25h2.75`,
  chart: 'M2.5 2.5v11h11M5 10l2.5-3.25l2.25 2L13 4.5',
  diff: 'M8 2v7M4.5 5.5h7M4.5 13h7',
  lock: 'M3.5 7h9v6.5h-9zM5.25 7V5a2.75 2.75 0 0 1 5.5 0v2',
  eye: 'M1.5 8C3 5 5.25 3.5 8 3.5S13 5 14.5 8C13 11 10.75 12.5 8 12.5S3 11 1.5 8M8 6.25a1.75 1.75 0 1 0 0 3.5a1.75 1.75 0 0 0 0-3.5',
  user: 'M8 2.25a2.75 2.75 0 1 0 0 5.5a2.75 2.75 0 0 0 0-5.5M2.75 13.75c.5-2.5 2.5-3.75 5.25-3.75s4.75 1.25 5.25 3.75',
  logout: 'M6.5 2.5h-4v11h4M6.5 8h7M10.75 5.25L13.5 8l-2.75 2.75',
  warning: 'M8 2.25l6.25 11H1.75zM8 6.5v3M8 11.4v.1',
  info: `${RING}M8 7.5V11M8 5v.1`,
  help: `${RING}M6.25 6.25a1.75 1.75 0 1 1 2.6 1.55C8.3 8.1 8 8.4 8 9M8 11.2v.1`,
  clock: `${RING}M8 4.75V8l2.25 1.5`,
  ban: `${RING}M3.6 3.6l8.8 8.8`,
  globe: `${RING}M1.75 8h12.5M8 1.75c-3.25 3.5-3.25 9 0 12.5M8 1.75c3.25 3.5 3.25 9 0 12.5`,
  theme: `${RING}M8 1.75v12.5M8 5l4-1.5M8 8.5l6-2.25M8 12l6-2.25`,
  folder: 'M2 3.5h4.25l1.5 1.75H14v7.5H2z',
  file: 'M3.5 2h5.75l3.25 3.25V14h-9zM9 2v3.5h3.5',
  spinner: 'M8 2a6 6 0 1 1-6 6',
} as const;

export type IconName = keyof typeof PATHS;

/** A decorative icon: the text or label next to it carries the meaning. */
export function Icon({ name, size = 16 }: { name: IconName; size?: number }): ReactElement {
  return (
    <svg
      className={name === 'spinner' ? 'icon spinner' : 'icon'}
      width={size}
      height={size}
      viewBox="0 0 16 16"
      fill="none"
      stroke="currentColor"
      strokeWidth={name === 'more' ? 2 : 1.35}
      strokeLinecap="round"
      strokeLinejoin="round"
      aria-hidden="true"
    >
      <path d={PATHS[name]} />
    </svg>
  );
}
