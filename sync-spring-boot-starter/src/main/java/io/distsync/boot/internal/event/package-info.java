/** The connection between read models and Spring's transactions. */
@NullMarked
package io.distsync.boot.internal.event;

import org.jspecify.annotations.NullMarked;
