package io.distsync.boot.internal.job;

import io.distsync.boot.autoconfigure.WebFluxApplications;
import io.distsync.testsupport.tier.FullBuildTest;
import java.io.IOException;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs the same requests on WebFlux. */
@FullBuildTest
class ReactiveJobsEndpointTest extends SyncJobsEndpointTest {

    @Override
    ConfigurableApplicationContext run(SpringApplicationBuilder application) throws IOException {
        return WebFluxApplications.run(application);
    }
}
