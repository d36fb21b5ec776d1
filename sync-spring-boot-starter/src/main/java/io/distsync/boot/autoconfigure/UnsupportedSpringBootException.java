package io.distsync.boot.autoconfigure;

/** Thrown when the starter is enabled on a version of Spring Boot that it does not support. */
final class UnsupportedSpringBootException extends SyncConfigurationException {

    private static final long serialVersionUID = 1L;

    UnsupportedSpringBootException(String version) {
        super(
                "sync-spring-boot-starter requires Spring Boot 4, but the application runs on Spring Boot " + version
                        + ".",
                "Upgrade to Spring Boot 4; or replace the starter with io.distsync:sync-core and define a SyncService"
                        + " bean; or set sync.enabled=false.");
    }
}
