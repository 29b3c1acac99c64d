/** The flag `--timeout` of the commands that wait for a rollout. */
import { Option } from 'commander';
import { durationParser } from './duration-flag.js';

/** Longer than Helm's own 5 minutes, so that Helm's error is shown. */
export const timeoutOption = () =>
  new Option('--timeout <duration>', 'How long to wait').argParser(durationParser()).default(600_000, '10m');
