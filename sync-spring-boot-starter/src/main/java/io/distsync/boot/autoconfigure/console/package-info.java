/** Auto-configuration for the endpoint {@code syncconsole}. */
@NullMarked
package io.distsync.boot.autoconfigure.console;

import org.jspecify.annotations.NullMarked;
