import test from 'ava';
import { DEFAULT_SETTINGS, findSettingsError } from '../../../../schemas/monitoring/monitoring-settings.js';

test('invalid and unknown monitoring settings are refused by name', (t) => {
  const errorOf = (changes: object) => findSettingsError({ ...DEFAULT_SETTINGS, ...changes }) ?? '';
  t.is(errorOf({}), '');
  for (const scrapeInterval of ['', '0s', '121s', '3m', '1h']) t.regex(errorOf({ scrapeInterval }), /scrape interval/);
  t.regex(errorOf({ retention: '15d --web.enable-admin-api' }), /invalid retention/);
  t.regex(errorOf({ retentionSize: '2' }), /retention size/);
  t.regex(errorOf({ excludeJobs: 'kubelet,etcd' }), /unknown job "etcd"/);
  t.regex(errorOf({ remoteWriteUrl: 'file:///x' }), /remote-write URL/);
  t.regex(errorOf({ retension: '1d' }), /unknown setting "retension"/);
});
