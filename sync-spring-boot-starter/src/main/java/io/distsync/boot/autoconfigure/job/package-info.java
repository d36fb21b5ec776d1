/** Auto-configuration for jobs. */
@NullMarked
package io.distsync.boot.autoconfigure.job;

import org.jspecify.annotations.NullMarked;
