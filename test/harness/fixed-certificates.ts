/** Samples that are the same in every run, for tests whose recorded answers depend on them. Their key was discarded. */

/** A PKCS#10 request without a subject, as DER in base64. */
export const FIXED_STUB =
  'MH8wMwIBADAAMCowBQYDK2VwAyEAmFR3Lx7xRTTju3AC2oKSIuKxI+/UdcmsZOzJSvjIf6+gADAFBgMrZXADQQA3Z6+/siI2Kt+QjNUrtKnSLOAVhsjA+wfntG0Ko57KKLThUhcX6tdo2DVxT0fCQ7zIx9GnPBAxCAI9YIzPvRYB';
