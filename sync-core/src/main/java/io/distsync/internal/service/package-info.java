/**
 * Assembles writing and reading for each topic of a service, and defines the additional calls for the recipes. Internal: not
 * for applications.
 */
@NullMarked
package io.distsync.internal.service;

import org.jspecify.annotations.NullMarked;
