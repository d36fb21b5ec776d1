/** Reports of a deployment that disagrees with its store. This package is not part of the public API. */
@NullMarked
package io.distsync.internal.deployment;

import org.jspecify.annotations.NullMarked;
