/** The Actuator endpoint {@code syncconsole}, which serves the operator's page. The page is in the resources of this package. */
@NullMarked
package io.distsync.boot.internal.console;

import org.jspecify.annotations.NullMarked;
