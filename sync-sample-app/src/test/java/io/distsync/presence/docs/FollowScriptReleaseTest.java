package io.distsync.presence.docs;

import io.distsync.testsupport.ReleasedJars;
import io.distsync.testsupport.tier.FullBuildTest;

/** Runs the script of 0.5.0 against a node of this build. An open page keeps its script through an upgrade. */
@FullBuildTest
class FollowScriptReleaseTest extends FollowScriptTest {

    @Override
    String scriptLocation() {
        return "jar:" + ReleasedJars.jar("sync-spring-boot-starter", "0.5.0").toUri() + "!/META-INF/resources/";
    }

    /** That script accepts no JSON, so it receives status 500 and tries again. */
    @Override
    String statusAfterDenialAsJson() {
        return "OFFLINE";
    }
}
