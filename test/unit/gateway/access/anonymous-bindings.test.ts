import test from 'ava';
import { anonymousBindingWarnings } from '../../../../gateway/access/anonymous-bindings.js';

const ISSUER = 'system:service-account-issuer-discovery';
const NOBODY = { kind: 'Group', name: 'system:unauthenticated' };

const warningsOf = (name: string, rules?: any, subject = NOBODY, namespace?: string) =>
  anonymousBindingWarnings({ metadata: { namespace }, roleRef: { name }, subjects: [subject] } as any, rules).join();

test('a binding for anonymous clients names the setting that keeps them out', (t) => {
  t.regex(warningsOf('view', undefined, { kind: 'User', name: 'system:anonymous' }), /anonymous\.enabled/);
  t.regex(warningsOf('system:public-info-viewer', { isEnabled: false }), /anonymous\.enabled/);
  t.regex(warningsOf(ISSUER, { isEnabled: true, paths: ['/openid/v1/jwks'] }), /^[^,]*openid-configuration[^,]*$/);
  t.regex(warningsOf(ISSUER, { isEnabled: true }, NOBODY, 'default'), /use a ClusterRoleBinding/);
  t.regex(warningsOf('view', { isEnabled: true, paths: ['/readyz'] }), /only on the paths of anonymous\.conditions/);
});

test('a binding that has an effect gets no warning', (t) => {
  t.is(warningsOf('view', undefined, { kind: 'Group', name: 'team' }), '');
  t.is(warningsOf('system:public-info-viewer'), '');
  t.is(warningsOf('system:public-info-viewer', { isEnabled: true, paths: ['/readyz'] }), '');
  t.is(warningsOf('view', { isEnabled: true }), '');
  t.is(warningsOf(ISSUER, { isEnabled: true }), '');
});

test('a binding that confuses the anonymous user with its group gets a warning', (t) => {
  t.regex(warningsOf(ISSUER, { isEnabled: true }, { ...NOBODY, kind: 'User' }), /is a User/);
  t.regex(warningsOf(ISSUER, { isEnabled: true }, { ...NOBODY, name: 'system:anonymous' }), /is a User/);
});
