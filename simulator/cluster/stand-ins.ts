/** Constant stand-ins for a cluster's certificates, because generated keys would differ between runs. */
import type { CertificateAuthority } from '../../actors/controllers/access/certificate-controller.js';
import type { FrontProxy } from '../../runtime/aggregation/remote-servers.js';

/** A self-signed CA whose key was discarded. */
export const FIXED_CA = `-----BEGIN CERTIFICATE-----
MIIBRDCB96ADAgECAhQj/+E+cqaQOEXyD1fFhwTWB1xinDAFBgMrZXAwFzEVMBMG
A1UEAwwMZXhhbXBsZS50ZXN0MCAXDTI2MTIyOTA1NDUxNVoYDzIxMjYxMjA1MDU0
NTE1WjAXMRUwEwYDVQQDDAxleGFtcGxlLnRlc3QwKjAFBgMrZXADIQCYVHcvHvFF
NOO7cALagpIi4rEj79R1yaxk7MlK+Mh/r6NTMFEwHQYDVR0OBBYEFOmKbkw+U88z
aocTjcUUmXjfzO/GMB8GA1UdIwQYMBaAFOmKbkw+U88zaocTjcUUmXjfzO/GMA8G
A1UdEwEB/wQFMAMBAf8wBQYDK2VwA0EAjXuVQz9yiwvHBxmE2FmNJKDeIv84VqQQ
4kbFtQe+ke7/cWJeY/ZR8OTkLImTfwsTrXDowPXchADBqAG2io0vCA==
-----END CERTIFICATE-----
`;

/** A CA that signs nothing and accepts no kubelet. */
export const inertCa: CertificateAuthority = {
  sign: async () => {
    throw new Error('a simulated cluster signs no certificates');
  },
  mayBeKubelet: async () => false,
};

export const frontProxy: FrontProxy = {
  certificates: async () => ({ caPem: 'front proxy CA', certificatePem: 'certificate', keyPem: 'key' }),
};
