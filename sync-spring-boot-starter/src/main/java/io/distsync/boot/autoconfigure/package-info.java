/**
 * Spring Boot auto-configuration for the synchronisation service.
 *
 * <p>Read the implementation in this order:
 *
 * <ol>
 *   <li>{@code SyncAutoConfiguration} creates the service from the {@code SyncProperties}.
 *   <li>{@code ModeConfiguration} takes the backend from a {@code SyncModeProvider}.
 *   <li>{@code InjectionConfiguration} provides handles and maps, and {@code ListenerConfiguration} starts the listener
 *       methods.
 *   <li>{@code RecipeConfiguration} and the subpackages provide the recipes. The implementation of each feature is in
 *       the package of the same name below {@code io.distsync.boot.internal}.
 *   <li>{@code SyncConfigurationFailureAnalyzer} explains a failed start.
 * </ol>
 */
@NullMarked
package io.distsync.boot.autoconfigure;

import org.jspecify.annotations.NullMarked;
