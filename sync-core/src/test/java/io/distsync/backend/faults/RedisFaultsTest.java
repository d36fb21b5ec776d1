package io.distsync.backend.faults;

import io.distsync.testsupport.tier.ServerTest;

/** Runs the fault scenarios in Redis mode. */
@ServerTest
class RedisFaultsTest extends RedisFaultScenarios {}
