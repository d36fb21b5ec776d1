package io.distsync.boot.autoconfigure;

import io.distsync.backend.SyncBackend;
import io.distsync.boot.internal.RequiredLibraries;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ResourceLoader;

/** Replaces the configuration of a mode that lacks a library, and reports that library when the backend is needed. */
@Configuration(proxyBeanMethods = false)
class MissingLibraryConfiguration {

    @Bean
    SyncBackend syncBackend(Environment environment, ResourceLoader resources) {
        SyncModeProvider mode = SyncModeProvider.of(environment, resources.getClassLoader());
        throw new ClientLibraryMissingException(
                mode,
                RequiredLibraries.missingClass(mode.requiredLibraries(), resources.getClassLoader())
                        .orElseThrow(() -> new IllegalStateException(
                                "AOT processing ran in a mode whose library was not on the class path")));
    }
}
