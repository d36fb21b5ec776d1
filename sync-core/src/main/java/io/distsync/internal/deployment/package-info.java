/** The state that all layers of a node share, such as its disagreements with the store. This package is not part of the public API. */
@NullMarked
package io.distsync.internal.deployment;

import org.jspecify.annotations.NullMarked;
