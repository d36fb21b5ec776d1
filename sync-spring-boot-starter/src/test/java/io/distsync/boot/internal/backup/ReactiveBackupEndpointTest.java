package io.distsync.boot.internal.backup;

import io.distsync.boot.autoconfigure.WebFluxApplications;
import io.distsync.testsupport.tier.FullBuildTest;
import java.io.IOException;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs the same requests on WebFlux. */
@FullBuildTest
class ReactiveBackupEndpointTest extends BackupEndpointTest {

    @Override
    ConfigurableApplicationContext run(SpringApplicationBuilder application, String... arguments) throws IOException {
        return WebFluxApplications.run(application, arguments);
    }
}
