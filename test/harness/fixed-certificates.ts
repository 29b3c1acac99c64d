/** Samples that are the same in every run, for tests whose recorded answers depend on them. Their key was discarded. */

/** A self-signed CA. */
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

/** A PKCS#10 request without a subject, as DER in base64. */
export const FIXED_STUB =
  'MH8wMwIBADAAMCowBQYDK2VwAyEAmFR3Lx7xRTTju3AC2oKSIuKxI+/UdcmsZOzJSvjIf6+gADAFBgMrZXADQQA3Z6+/siI2Kt+QjNUrtKnSLOAVhsjA+wfntG0Ko57KKLThUhcX6tdo2DVxT0fCQ7zIx9GnPBAxCAI9YIzPvRYB';
