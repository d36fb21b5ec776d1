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
}
