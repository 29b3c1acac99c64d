import test from 'ava';
import { selectPlugins } from '../../../../server/admission/select-plugins.js';

test('kube-apiserver plugin names are accepted, and mandatory plugins cannot be disabled', (t) => {
  t.notThrows(() =>
    selectPlugins({ enableAdmissionPlugins: 'NodeRestriction,CertificateApproval,CertificateSigning' }),
  );
  t.throws(() => selectPlugins({ disableAdmissionPlugins: 'CertificateApproval' }), {
    message: /^--disable-admission-plugins: unknown admission plugin CertificateApproval; valid names are /,
  });
});
