import test from 'ava';
import { asGoStruct, type GoStruct } from '../../../../schemas/meta/go-struct.js';

const CONTEXT: GoStruct = { SELinuxOptions: [{ User: '', Level: '' }], RunAsUser: null, ProcMount: null };

test('a value is printed with all fields of the internal Kubernetes type, under their Go names', (t) => {
  const shown = asGoStruct({ procMount: 'Default', runAsUser: 0, seLinuxOptions: { level: 's0' } }, CONTEXT);
  t.is(JSON.stringify(shown), '{"SELinuxOptions":{"User":"","Level":"s0"},"RunAsUser":0,"ProcMount":"Default"}');
});

test('an absent pointer field is printed as null', (t) => {
  t.is(JSON.stringify(asGoStruct({}, CONTEXT)), '{"SELinuxOptions":null,"RunAsUser":null,"ProcMount":null}');
});
