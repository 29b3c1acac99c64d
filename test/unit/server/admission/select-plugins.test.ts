import test from 'ava';
import { selectPlugins } from '../../../../server/admission/select-plugins.js';

test('plug-ins of a kube-apiserver can be named as they are, and what nobody can switch off is no choice', (t) => {
  t.notThrows(() =>
    selectPlugins({ enableAdmissionPlugins: 'NodeRestriction,CertificateApproval,CertificateSigning' }),
  );
  t.throws(() => selectPlugins({ disableAdmissionPlugins: 'CertificateApproval' }), {
    message: /^--disable-admission-plugins: unknown admission plugin CertificateApproval; valid names are /,
  });
});
