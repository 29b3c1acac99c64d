import test from 'ava';
import { chosenPlugIns } from '../../../../server/admission/chosen-plug-ins.js';

test('plug-ins of a kube-apiserver can be named as they are, and what nobody can switch off is no choice', (t) => {
  t.notThrows(() =>
    chosenPlugIns({ enableAdmissionPlugins: 'NodeRestriction,CertificateApproval,CertificateSigning' }),
  );
  t.throws(() => chosenPlugIns({ disableAdmissionPlugins: 'CertificateApproval' }), {
    message: /^--disable-admission-plugins: unknown admission plugin CertificateApproval; valid names are /,
  });
});
