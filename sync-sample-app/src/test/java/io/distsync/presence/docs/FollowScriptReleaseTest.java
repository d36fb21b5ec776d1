package io.distsync.presence.docs;

import io.distsync.testsupport.tier.FullBuildTest;

/** Runs the script of the previous release against a node of this build. An open page keeps its script through an upgrade. */
@FullBuildTest
class FollowScriptReleaseTest extends FollowScriptTest {

    @Override
    String scriptLocation() {
        return "jar:"
                + RollingDeploymentTest.releasedJar("sync-spring-boot-starter").toUri() + "!/META-INF/resources/";
    }

    /** That script accepts no JSON, so it receives status 500 and tries again. */
    @Override
    String statusAfterDenialAsJson() {
        return "OFFLINE";
    }
}
