/** The flags of the last `troupe up`, as a backup file stores them. */
import { embedFiles } from '../../../fleet/settings/setting-files.js';
import { settingCatalog } from '../../../fleet/settings/setting-flags.js';
import type { SettingFlags, SettingValues } from '../../../schemas/fleet/settings.js';
import { readContainerRecord } from '../../../server/node/container/container-record.js';
import { readLastStart } from '../../../server/process/last-start.js';
import { parseFlagValues, pickFlags } from './flag-values.js';

/** These apply to one start only, or are in machine.json. */
const UNSAVED = /^--(config|data|(no-)?detach|demo|yes|kubeconfig-merge|runtime|nodes|node-shapes)$/;

/** The restored cluster has an embedded store and bus. */
const OF_SHARED_STORE = /^--(store|store-ca-file|bus|allow-chaos)$/;

/** Embeds the files that the flags name, as a fleet's settings do. Throws if one is unreadable. */
export function readStartFlags(data: string): SettingValues | undefined {
  const given = parseLastStart(data);
  if (!given) return undefined;
  const saved = Object.entries(given).filter(([flag]) => !OF_SHARED_STORE.test(flag));
  const embedded = embedFiles(Object.fromEntries(saved.filter(([flag]) => settingCatalog().has(flag))));
  // The cluster may have got this by a question or by default.
  const container = readContainerRecord(data) && { '--node-container': ['on'] };
  return { flags: { ...Object.fromEntries(saved), ...container, ...embedded.flags }, files: embedded.files };
}

export function parseLastStart(data: string): SettingFlags | undefined {
  const last = readLastStart(data);
  return last && pickFlags(parseFlagValues(last.args, last.cwd), (flag) => !UNSAVED.test(flag));
}
