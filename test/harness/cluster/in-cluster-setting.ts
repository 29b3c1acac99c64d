/** Import this before test files to run them against separate processes over NATS and Redis. */
process.env['TROUPE_TEST_SETTING'] = 'cluster';
