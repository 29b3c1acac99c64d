/** Makes this process and its children freeze every cached object. Import it before any of Troupe's modules. */
process.env['TROUPE_TEST_FREEZE'] ??= '1';
